// The commands that change messages after they were written, or how long they are kept.

import type { MessageIn, ReceiptChoice } from "../bindings";
import type { CommandName } from "../bindings/names";

type Call = <Answer>(command: CommandName, args?: object) => Promise<Answer>;

export type ConversationApi = ReturnType<typeof makeConversationApi>;

export function makeConversationApi(call: Call) {
  return {
    react: (at: MessageIn, emoji: string | null): Promise<void> => call("react", { ...at, emoji }),
    edit: (at: MessageIn, text: string): Promise<void> => call("edit_message", { ...at, text }),
    deleteForEveryone: (at: MessageIn): Promise<void> => call("delete_for_everyone", at),
    forward: (group: string, positions: number[], to: string): Promise<void> =>
      call("forward_messages", { group, positions, to }),
    clear: (group: string): Promise<void> => call("clear_history", { group }),
    setTimer: (group: string, seconds: number | null): Promise<void> => call("set_timer", { group, seconds }),
    setReceipts: (receipts: ReceiptChoice): Promise<void> => call("set_receipts", { receipts }),
  };
}
