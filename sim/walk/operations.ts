/**
 * Lists the operations that a client may invoke next, for random walks and for the exhaustive explorer. If the workload
 * has a script, that is the client's next item. Otherwise it is any operation of the workload's mix on any key.
 *
 * Arguments are not random: a write gets a *fresh* number, which nothing has written yet, and other operations take
 * theirs from the client's earlier results. As in Jepsen, `f` is the operation's name, such as "read".
 */
import { equal } from "../data/equal.ts";
import type { Value } from "../protocol.ts";
import { scriptedValue, usualValue } from "../world/clients/operation.ts";
import { TXN } from "../world/clients/steps.ts";
import type { Topology } from "../runtime/topology.ts";
import type { ScriptedOperation, WorkloadConfig } from "../world/config.ts";

interface Setup {
  readonly topology: Topology;
  readonly workload: WorkloadConfig;
  readonly keys: readonly string[];
  /** True in a hunt, whose checks may rely on that. */
  readonly hasUniqueValues?: boolean;
}

export interface Candidate {
  readonly f: string;
  readonly key: string;
  readonly value: Value;
  /** The only node to send it to, if a script names one. */
  readonly to?: number | undefined;
}

/** An earlier operation of the same client. `result` is undefined unless it succeeded. */
export interface Earlier extends Candidate {
  readonly result: Value | undefined;
}

type Steps = NonNullable<ScriptedOperation["steps"]>;

/** `client` counts from 0. `fresh` is a number that no operation has written yet. */
export function candidatesOf(setup: Setup, client: number, earlier: readonly Earlier[], fresh: number): Candidate[] {
  const { script, members, operations, transactions } = setup.workload;
  // `explore.values` is a fixed list of arguments to try.
  const declaredValues = setup.hasUniqueValues ? undefined : setup.topology.protocol.explore?.values;
  const candidatesOnKey = (f: string, key: string): Candidate[] => {
    const earlierOnKey = earlier.filter((operation) => operation.key === key);
    const usesDeclared = declaredValues !== undefined && usualValue(f) === undefined;
    const values = usesDeclared ? declaredValues : argumentsOf(setup, f, earlierOnKey, fresh);
    return values.map((value) => ({ f, key, value }));
  };

  if (script !== undefined) {
    const next = script.filter((operation) => operation.client === client)[earlier.length];
    if (next === undefined) return [];

    const value = scriptedValue(next, () => fresh);
    if (value !== undefined) return [{ f: next.f, key: next.key, value, to: next.to }];

    const candidates = next.steps === undefined ? candidatesOnKey(next.f, next.key) : [transaction(next.steps, fresh)];
    return candidates.map((candidate) => ({ ...candidate, to: next.to }));
  }

  const mix = members?.[client]?.operations ?? operations;
  const allowed = mix.filter(({ weight }) => weight > 0);
  return allowed.flatMap(({ f }) => {
    if (f !== TXN || transactions === undefined) return setup.keys.flatMap((key) => candidatesOnKey(f, key));
    return shortTransactions(setup.keys, transactions.write).map((steps) => transaction(steps, fresh));
  });
}

/**
 * The possible arguments of `f`, given the client's earlier operations on the key. As in a simulated run, a `cas`
 * expects what its client saw last, and an `ack` names something that it received.
 */
export function argumentsOf(
  { workload, topology }: Setup,
  f: string,
  earlier: readonly Earlier[],
  fresh: number,
): Value[] {
  // For example, `takes: { remove: "read" }` makes the results of `read` the arguments of `remove`.
  const providerName = workload.takes?.[f];
  if (providerName !== undefined) return unusedResults(workload, f, providerName, earlier);

  // Some operations always have the same argument: null for a read, and 1 for an increment.
  const fixedArgument = usualValue(f);
  if (fixedArgument !== undefined) return [fixedArgument];
  const expectsOldValue = f === "cas" || (f === "replace" && topology.protocol.model === "mv-register");
  if (!expectsOldValue) return [fresh];

  const last = earlier.findLast(
    (operation) => operation.result !== undefined && ["read", "write", "delete", "cas"].includes(operation.f),
  );
  // The result of a `cas` is the pair of the old and the new value.
  const seen = last?.f === "cas" ? (last.result as readonly Value[])[1] : last?.result;
  return [[seen ?? null, fresh]];
}

/**
 * What the client's `provider` operations have returned, and it has not passed to `f` yet. A scripted client that has
 * received nothing uses the value of its last `add`.
 */
function unusedResults(workload: WorkloadConfig, f: string, provider: string, earlier: readonly Earlier[]): Value[] {
  const providers = earlier.filter((operation) => operation.f === provider);
  const received = providers.flatMap(({ result }) => [result ?? []].flat()) as Value[];
  const lastAdd = workload.script && received.length === 0 && earlier.findLast((operation) => operation.f === "add");
  const available = lastAdd ? [lastAdd.value] : received;

  const isUsed = (value: Value): boolean =>
    earlier.some((operation) => operation.f === f && equal(operation.value, value));
  return available.filter((value) => !isUsed(value));
}

/** Every transaction of one step, or of two different steps. */
function shortTransactions(keys: readonly string[], write: string): Steps[] {
  const steps = keys.flatMap((key) => [["r", key] as const, [write, key] as const]);
  return steps.flatMap((first) => {
    const pairs = steps.filter((second) => second !== first).map((second) => [first, second]);
    return [[first], ...pairs];
  });
}

/** A transaction of `[f, key, value]` steps, where "r" is a read. With `fresh` 7, step 0 writes 700 and step 1 701. */
const transaction = (steps: Steps, fresh: number): Candidate => ({
  f: TXN,
  key: "",
  value: steps.map(([f, key], position) => [f, key, f === "r" ? null : 100 * fresh + position]),
});
