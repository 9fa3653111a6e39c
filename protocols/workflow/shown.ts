/** What invariants and the replay see of a node. */
import type { Log, SortedMap } from "../../sim/protocol.ts";
import type { Entry } from "./history.ts";
import type { Role } from "./plan.ts";
import type { Run, Schedule, State } from "./state.ts";

export interface ServerShown {
  readonly role: "server";
  readonly journal: Log<Entry>;
  /** How many entries are durable. */
  readonly reported: number;
  readonly runs: SortedMap<number, Run>;
  readonly schedule: Schedule;
  readonly settings: State["settings"];
  readonly open: number;
  readonly backlog: number;
  readonly deadLetters: number;
}

export type Shown = ServerShown | { readonly role: Exclude<Role, "server">; readonly running?: number };

export function inspect(state: State): Shown {
  const { role, journal, reported, runs, schedule, settings } = state;
  if (role !== "server") return role === "worker" ? { role, running: state.running.size } : { role };
  const backlog = state.readyWorkflows.size + state.readyActivities.size;
  return {
    role,
    journal,
    reported,
    runs,
    schedule,
    settings,
    open: runs.size,
    backlog,
    deadLetters: state.deadLetters.size,
  };
}
