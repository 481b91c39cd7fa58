// The commands for a group's list of relays.

import type {
  AddRelay,
  CommandName,
  GroupDiagnosis,
  GroupRelayView,
  RelayChangeView,
  RelayIn,
  SetApproval,
  StandInOffer,
} from "../bindings";

type Call = <Answer>(command: CommandName, args?: object) => Promise<Answer>;

export type RelaysApi = ReturnType<typeof makeRelaysApi>;

export function makeRelaysApi(call: Call) {
  return {
    add: (args: AddRelay): Promise<GroupRelayView> => call("add_relay", args),
    approve: (args: RelayIn): Promise<GroupRelayView> => call("approve_relay", args),
    setApproval: (args: SetApproval): Promise<void> => call("set_approval", args),
    diagnose: (group: string): Promise<GroupDiagnosis> => call("diagnose_group", { group }),
    prefer: (args: RelayIn): Promise<GroupRelayView> => call("prefer_relay", args),
    retire: (args: RelayIn): Promise<GroupRelayView> => call("retire_relay", args),
    history: (group: string): Promise<RelayChangeView[]> => call("relay_history", { group }),
    standInOffer: (invitation: string): Promise<StandInOffer | null> => call("stand_in_offer", { text: invitation }),
    setStandIn: (group: string, on: boolean): Promise<void> => call("set_stand_in", { group, on }),
  };
}
