// The commands for typed codes, which carry an invitation or a one-time text.

import type { CodeReading, ReceivedText, TakeCode, TakenInvitation } from "./bindings";
import type { CommandName } from "./bindings/names";

export interface CodesApi {
  startCode(group: string, relay: string | null): Promise<void>;
  readCode(text: string, any: boolean): Promise<CodeReading>;
  takeCode(args: TakeCode): Promise<TakenInvitation>;
  cancelTaking(): Promise<void>;
  sendText(text: string, relay: string | null): Promise<void>;
  receiveText(args: TakeCode): Promise<ReceivedText>;
  textShown(): Promise<void>;
  cancelText(): Promise<void>;
  cancelReceiving(): Promise<void>;
  dismissLostCode(): Promise<void>;
}

export function makeCodesApi(call: <Answer>(command: CommandName, args?: object) => Promise<Answer>): CodesApi {
  return {
    startCode: (group, relay) => call("start_code", { group, relay }),
    readCode: (text, any) => call("read_code", { text, any }),
    takeCode: (args) => call("take_code", args),
    cancelTaking: () => call("cancel_taking"),
    sendText: (text, relay) => call("send_text", { text, relay }),
    receiveText: (args) => call("receive_text", args),
    textShown: () => call("text_shown"),
    cancelText: () => call("cancel_text"),
    cancelReceiving: () => call("cancel_receiving"),
    dismissLostCode: () => call("dismiss_lost_code"),
  };
}
