import { holdInEveryLook } from "./looks";
import { fileScenes } from "./scenes_files";

holdInEveryLook(fileScenes);
