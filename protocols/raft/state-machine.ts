/** How Raft runs a state machine (§2). */
import { copyState } from "../../sim/protocol.ts";
import type { MachineHost, MachineRules } from "../consensus/index.ts";
import type { Rules, Tuning } from "./context.ts";
import { applyOnce } from "./machine.ts";
import type { Shown, State } from "./state.ts";

export const RAFT_SHOWS: { readonly [Field in keyof Shown]-?: true } = {
  role: true,
  term: true,
  votedFor: true,
  leader: true,
  commitIndex: true,
  lastApplied: true,
  log: true,
  votes: true,
  nextIndex: true,
  matchIndex: true,
  laterTerm: true,
  snapshot: true,
  configurationIndex: true,
  voters: true,
  oldVoters: true,
  learners: true,
  joint: true,
};

/** The machine's operations, applied at `lastApplied`. */
export function atLastApplied({ execute, query }: MachineRules): Pick<Rules, "execute" | "query"> {
  return {
    execute(state, command, ctx) {
      const { lastApplied: index, termStart } = state;
      const isLeader = state.role === "leader";
      return execute(state, command, { index, isLeader, isProposer: isLeader && index > termStart }, ctx);
    },
    query: (state, request, ctx) => query(state, request, state.lastApplied, ctx),
  };
}

export function rulesFor(host: MachineHost<State>) {
  const { execute } = atLastApplied(host.operationRules());
  return {
    tuning: (options): Tuning => options,
    applyCommand: (state, command, ctx) => applyOnce(state, command, ctx?.rules.execute ?? execute, ctx),
    captureMachine: (state) => host.capture(state),
    restoreMachine: (state, data) => void Object.assign(state, copyState(data)),
  } satisfies Partial<Rules>;
}
