/**
 * Checks the operations of an explored state against the scenario's consistency levels.
 *
 * The state lists its operations in the order of their invocations, without times. `end.invocations` places each
 * completion among those. If A has `invocations: 2`, the order is: A starts, B starts, A completes, and only then
 * may C start.
 */
import type { HistoryEvent } from "../../check/history.ts";
import { check } from "../../check/index.ts";
import type { Verdict } from "../../check/verdict.ts";
import type { Operation, Value } from "../../protocol.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import { ExploreError } from "../refusal.ts";
import type { Setup } from "../setup.ts";

export interface Recorded extends Operation {
  /** Counts from 0. */
  readonly client: number;
  readonly attempt: number;
  readonly end?: Pick<HistoryEvent, "error" | "version"> & {
    /** "info" means that the outcome is unknown. */
    readonly type: "ok" | "fail" | "info";
    readonly value: Value;
    /** How many operations had been invoked when this one completed. */
    readonly invocations: number;
  };
}

/** One for each level, or none before the first completion. Pending operations may or may not have taken effect. */
export function verdictsOf(setup: Setup, operations: readonly Recorded[]): Verdict[] {
  if (operations.every(({ end }) => end === undefined)) return [];
  const { model } = setup.scenario;
  const history = eventsOf(setup, operations);
  try {
    return setup.levels.map((consistency) => check(history, { consistency, ...(model !== undefined && { model }) }));
  } catch (error) {
    throw new ExploreError(`a history cannot be checked: ${thrownInWords(error)}`);
  }
}

/** The operations as a checker's history. An event's time is its position. */
function eventsOf({ topology }: Setup, operations: readonly Recorded[]): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  // A checker's process has one operation at a time. A client keeps its process, except for operations that overlap
  // or follow one with an unknown outcome. `busyUntil` is indexed by process.
  const busyUntil: [client: number, invocations: number][] = [];
  const processes = operations.map(({ client, end }, position) => {
    const idle = busyUntil.findIndex(([owner, until]) => owner === client && until <= position);
    const process = idle < 0 ? busyUntil.length : idle;
    busyUntil[process] = [client, end === undefined || end.type === "info" ? Infinity : end.invocations];
    return process;
  });
  const add = (position: number, what: Pick<HistoryEvent, "type" | "value" | "error" | "version">): void => {
    const { client, f, key } = operations[position] as Recorded;
    const name = topology.nameOf(topology.nodeCount + client);
    events.push({ process: processes[position] as number, client: name, f, key, time: events.length, ...what });
  };
  // Each invocation is followed by the completions that came before the next one.
  for (const [position, { value }] of operations.entries()) {
    add(position, { type: "invoke", value });
    for (const [earlier, { end }] of operations.entries()) if (end?.invocations === position + 1) add(earlier, end);
  }
  for (const [position, { value, end }] of operations.entries()) {
    if (end === undefined) add(position, { type: "info", value, error: "end of run" });
  }
  return events;
}
