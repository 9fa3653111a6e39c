/** Which parts of the state take the most values. They explain why a search does not end. */
import type { Cluster } from "./cluster/cluster.ts";

export interface Variety {
  /** Such as `field log`, `message AppendEntries` or `invariant log matching`. */
  readonly what: string;
  readonly values: number;
}

const REPORTED = 6;

/** The few parts with the most distinct values so far, the most varied first. */
export function varietyOf({ processes, messages, monitor, histories, interner, setup }: Cluster): Variety[] {
  const seen = new Map<string, Set<number>>();
  const note = (what: string, value: number): void => {
    const values = seen.get(what) ?? new Set();
    seen.set(what, values.add(value));
  };

  // Skip the states before the first boot, and those of nodes that stay down.
  for (const { endpoint, state } of processes.byId.slice(setup.processes)) {
    if (state.incarnation <= 0) continue;
    const owner = setup.topology.isClient(endpoint) ? "client field" : "field";
    for (const [field, value] of Object.entries(processes.keyedFields(endpoint, state.fields))) {
      note(`${owner} ${field}`, interner.idOf(value));
    }
    note("pending timers", interner.idOf(state.timers));
    note("sends that wait for a sync", interner.idOf(state.held));
  }
  for (const { name, body } of messages.byId) note(`message ${name}`, interner.idOf(body));
  for (const { id, invariant } of monitor.memories) note(`memory of “${setup.invariants[invariant]?.name}”`, id);
  for (const { id } of histories.byId) note("history", id);

  return [...seen]
    .map(([what, values]) => ({ what, values: values.size }))
    .filter(({ values }) => values > 1)
    .sort((a, b) => b.values - a.values)
    .slice(0, REPORTED);
}
