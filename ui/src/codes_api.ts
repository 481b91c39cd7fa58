// The commands for typed codes, which carry an invitation, a text or files.

import type {
  CodeLink,
  CodeReading,
  OpenedFile,
  ReceivedByCode,
  SavedFile,
  SendAttachmentsByCode,
  TakeCode,
  TakenInvitation,
} from "./bindings";
import type { CommandName } from "./bindings/names";

export interface CodesApi {
  startCode(group: string, relay: string | null): Promise<void>;
  readCode(text: string, any: boolean): Promise<CodeReading>;
  takeCode(args: TakeCode): Promise<TakenInvitation>;
  cancelTaking(): Promise<void>;
  sendText(text: string, relay: string | null): Promise<void>;
  receiveByCode(args: TakeCode): Promise<ReceivedByCode>;
  readCodeLink(text: string): Promise<CodeLink | null>;
  sendAttachmentsByCode(args: SendAttachmentsByCode): Promise<void>;
  acceptToDownloads(): Promise<void>;
  acceptToFolder(): Promise<SavedFile>;
  openAccepted(): Promise<OpenedFile>;
  showAccepted(): Promise<void>;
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
    receiveByCode: (args) => call("receive_by_code", args),
    readCodeLink: (text) => call("read_code_link", { text }),
    sendAttachmentsByCode: (args) => call("send_attachments_by_code", args),
    acceptToDownloads: () => call("accept_to_downloads"),
    acceptToFolder: () => call("accept_to_folder"),
    openAccepted: () => call("open_accepted"),
    showAccepted: () => call("show_accepted"),
    textShown: () => call("text_shown"),
    cancelText: () => call("cancel_text"),
    cancelReceiving: () => call("cancel_receiving"),
    dismissLostCode: () => call("dismiss_lost_code"),
  };
}
