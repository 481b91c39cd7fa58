import { holdInEveryLook } from "./looks";
import { addressingScenes } from "./scenes_addressing";

holdInEveryLook(addressingScenes);
