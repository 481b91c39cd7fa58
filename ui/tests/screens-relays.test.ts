import { holdInEveryLook } from "./looks";
import { relayScenes } from "./scenes_relays";

holdInEveryLook(relayScenes);
