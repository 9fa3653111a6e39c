/** Shows one step to one invariant. */
import type { Invariant, View } from "../../protocol.ts";
import { isClusterWide, readsOthers } from "../../protocol/invariants/check-record.ts";
import { isNoTime, noTime } from "../../protocol/invariants/no-time.ts";
import { dispatch, hasHook, type Occasion } from "../../runtime/invariants/dispatch.ts";
import { copyMemory } from "../../runtime/invariants/memory.ts";
import { programOf } from "../../runtime/program.ts";
import type { State } from "../../runtime/snapshot.ts";
import type { Setup } from "../setup.ts";
import { separated, type Constants } from "../values/identity.ts";

export type Observation = Occasion & { readonly before: State | undefined; readonly now: State | undefined };

interface Process {
  readonly shown: State | undefined;
  readonly state: { readonly incarnation: number };
}

export interface Call {
  /** The invariant's position in the setup. */
  readonly index: number;
  readonly memory: unknown;
  readonly observed: {
    readonly endpoint: number;
    readonly incarnation: number;
    readonly observations: readonly Observation[];
  };
  /** By endpoint, before the step. */
  readonly processes: readonly Process[];
}

/** How an evaluation differs from the search's own, to test whether the invariant notices. */
export interface Conditions {
  /** Equal objects are separate. Logs stay as they are, because `commonPrefix` relies on entries that nodes share. */
  readonly separates?: boolean;
  readonly constants?: Constants;
  readonly down?: readonly string[];
}

export interface Evaluation {
  readonly memory: unknown;
  isViolated: boolean;
  readsOthers: boolean;
  /** The other processes for which it called `view.isUp`. */
  readonly askedIsUp: string[];
}

export function evaluate(setup: Setup, call: Call, conditions: Conditions): Evaluation {
  const { topology, invariants, evidence } = setup;
  const { observed, processes } = call;
  const { separates = false, constants, down = [] } = conditions;
  const vary = <Value>(value: Value): Value =>
    separates ? separated(value, true) : (constants?.insertedInto(value) ?? value);
  const [invariant, examined] = [invariants[call.index] as Invariant, evidence[call.index]];
  const leaf = examined === undefined ? vary : (value: unknown) => examined.restored(vary(value));
  const result: Evaluation = {
    memory: copyMemory(call.memory, leaf, (value) => constants?.sentinelFor(value)),
    isViolated: false,
    readsOthers: false,
    askedIsUp: [],
  };
  const name = topology.nameOf(observed.endpoint);
  const others = new Map<string, Process | undefined>();
  const other = (node: string): Process | undefined => {
    result.readsOthers = true;
    const found = processes[topology.find(node) ?? -1];
    if (!others.has(node)) others.set(node, found && { shown: vary(found.shown), state: found.state });
    return others.get(node);
  };
  for (const original of observed.observations) {
    const seen = separates ? separatedObservation(original) : vary(original);
    const view: View<unknown> = {
      nodes: topology.founders,
      clients: programOf(topology.protocol)?.inspect === undefined ? [] : topology.names.slice(topology.nodeCount),
      shown: (node) => (node === name ? seen.now : other(node)?.shown),
      before: (node) => (node === name ? seen.before : other(node)?.shown),
      isUp(node) {
        if (node !== name && !result.askedIsUp.includes(node)) result.askedIsUp.push(node);
        return view.incarnation(node) > 0 && !down.includes(node);
      },
      incarnation: (node) => (node === name ? observed.incarnation : (other(node)?.state.incarnation ?? 0)),
      time: noTime,
    };
    examined?.observe(name, seen.now);
    const isViolatedFor = (node: string) => isViolated(setup, call.index, [invariant, result.memory, node, seen, view]);
    // As in the simulator, one node's change can make a predicate false for another.
    const concernsOthers = seen.type === "change" && readsOthers(invariant) && !isClusterWide(invariant);
    const othersToCheck = concernsOthers ? view.nodes.filter((node) => node !== name && view.shown(node)) : [];
    result.isViolated = [name, ...othersToCheck].some(isViolatedFor);
    if (result.isViolated) break;
  }
  return examined === undefined ? result : { ...result, memory: examined.stored(result.memory) };
}

function isViolated(setup: Setup, index: number, call: Parameters<typeof dispatch>): boolean {
  const [invariant, , , occasion] = call;
  const examined = hasHook(invariant, occasion) ? setup.evidence[index] : undefined;
  try {
    return (examined === undefined ? dispatch(...call) : examined.dispatch(...call)) !== undefined;
  } catch (error) {
    if (!isNoTime(error)) throw error;
    setup.skippedWithoutTime.add(invariant.name);
    return false;
  }
}

/** As in the simulator, what a step did not change is the same object before and after it. */
function separatedObservation({ before, now, ...occasion }: Observation): Observation {
  const copy = separated(before, true);
  return { ...separated(occasion, true), before: copy, now: separated(now, true, [before, copy]) };
}
