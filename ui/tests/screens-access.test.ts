import { holdInEveryLook } from "./looks";
import { accessScenes } from "./scenes_access";

holdInEveryLook(accessScenes);
