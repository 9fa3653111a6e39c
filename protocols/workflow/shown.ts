/** What invariants and the replay see of a node. */
import type { Log, SortedMap } from "../../sim/protocol.ts";
import type { Entry } from "./history.ts";
import type { Role } from "./plan.ts";
import type { Run, Schedule, State } from "./state.ts";

export interface ServerShown {
  /** Only the server has the other fields, except `running`. */
  readonly role: "server";
  /** The server's log of events. */
  readonly journal: Log<Entry>;
  /** How many entries are durable. */
  readonly reported: number;
  /** The open workflow runs. */
  readonly runs: SortedMap<number, Run>;
  /** The state of scheduled starts. */
  readonly schedule: Schedule;
  /** The timeouts and retry policies. */
  readonly settings: State["settings"];
  /** The size of `runs`. */
  readonly open: number;
  /** How many tasks wait for a worker. */
  readonly backlog: number;
  /** The size of the dead-letter queue. */
  readonly deadLetters: number;
}

interface OtherShown {
  readonly role: Exclude<Role, "server">;
  /** On a worker: how many tasks it is running. */
  readonly running?: number;
}

export type Shown = ServerShown | OtherShown;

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
