import { holdInEveryLook } from "./looks";
import { conversationScenes } from "./scenes_conversation";

holdInEveryLook(conversationScenes);
