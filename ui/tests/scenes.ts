// Every screen and state of the window.

import type { Scene } from "./scene";
import { accessScenes } from "./scenes_access";
import { addressingScenes } from "./scenes_addressing";
import { appScenes } from "./scenes_app";
import { backupScenes } from "./scenes_backup";
import { codeScenes } from "./scenes_codes";
import { conversationScenes } from "./scenes_conversation";
import { fileScenes } from "./scenes_files";
import { groupScenes } from "./scenes_group";
import { phoneScenes } from "./scenes_phones";
import { relayScenes } from "./scenes_relays";
import { startScenes } from "./scenes_start";

export const allScenes: Record<string, Scene> = { ...startScenes, ...groupScenes, ...conversationScenes, ...fileScenes, ...addressingScenes, ...appScenes, ...accessScenes, ...relayScenes, ...backupScenes, ...phoneScenes, ...codeScenes };
