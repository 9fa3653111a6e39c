/**
 * Which parts of a failing scenario a hunt generated. The user wrote all the others.
 *
 * | the failure comes from | generated |
 * | --- | --- |
 * | `splitbrain shrink FILE` | nothing |
 * | a hunt of a scenario | the faults of its `random` items, and the settings that `--vary` added |
 * | a hunt of a protocol, or a property | everything but `--set` and `fixed` |
 */
import { Stream } from "../../../kernel/stream.ts";
import { ms } from "../../../kernel/time.ts";
import { Dice } from "../../../scenario/random/dice.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { isFields } from "../../swarm/data.ts";
import { faultsOf, sectionOf, type Fields, type ScenarioData } from "../data.ts";

/** What the user wrote. */
export interface Stated {
  readonly data: ScenarioData;
  /** True if a search generated a whole scenario around it. */
  readonly isFixed: boolean;
  /** The values of `nodes` that a property lists, of which `data` has one. */
  readonly sizes?: readonly unknown[] | undefined;
  /** The only kinds of fault that a property allows. */
  readonly kinds?: readonly string[] | undefined;
}

export interface Generated {
  /** Whether it chose this key of a section such as `network`. */
  hasSetting(section: string, key: string): boolean;
  /** Whether it could have chosen this value of `nodes` or `roles`. */
  allowsCluster(key: "nodes" | "roles", value: unknown): boolean;
  /** Whether it chose what the clients do, and when. */
  readonly hasOperations: boolean;
  /** Whether it added faults that others may replace. */
  readonly hasFaults: boolean;
  allowsFaultKind(kind: string): boolean;
  /** A fault may move to this time. Infinity if nothing is known to be allowed before the run's own faults. */
  readonly faultsFromNs: number;
  /** The faults that the user listed. */
  readonly writtenFaults: readonly Fields[];
}

/** The keys of a workload that only generate operations. A script lists those operations in their place. */
export const GENERATORS = ["rate", "think", "bursts", "arrivals", "keys", "operations", "txn", "levels"];

/** A `random` item with one of these allows only some faults of a kind. */
const RESTRICTIONS = ["nodes", "atMost"];

export function generatedIn(original: ScenarioData, scenario: Scenario, stated: Stated): Generated {
  const { data: written, isFixed, sizes = [], kinds } = stated;
  const isChosen = (key: string, inWritten: Fields, inOriginal: Fields): boolean =>
    !(key in inWritten) && (isFixed || key in inOriginal);

  const randomItems = faultsOf(written).flatMap(({ random }) => (isFields(random) ? [random] : []));
  const isRestricted = randomItems.some((random) => RESTRICTIONS.some((key) => key in random));
  const isKindOf = (random: Fields, kind: string): boolean => [random["kinds"] ?? kind].flat().includes(kind);

  const writtenWorkload = sectionOf(written, "workload");
  const choosesOperations = [...GENERATORS, "script"].some((key) => key in writtenWorkload);

  return {
    hasSetting: (section, key) => isChosen(key, sectionOf(written, section), sectionOf(original, section)),
    allowsCluster: (key, value) => isChosen(key, written, original) || sizes.includes(value),
    hasOperations: isFixed && !choosesOperations,
    hasFaults: (isFixed || randomItems.length > 0) && !isRestricted,
    allowsFaultKind: (kind) => (kinds?.includes(kind) ?? true) && randomItems.every((item) => isKindOf(item, kind)),
    faultsFromNs: isFixed ? plannedStartNs(scenario) : Infinity,
    writtenFaults: faultsOf(written).filter((fault) => !("random" in fault)),
  };
}

/** A protocol's `plan` may keep faults out of the start of a run. */
function plannedStartNs({ protocol, world: { options, nodes, seed } }: Scenario): number {
  const plan = protocol.swarm?.plan?.({ options, nodes }, new Dice(new Stream(`${seed}/shrink/plan`)));
  return ms(plan?.faultsFromMs ?? 0);
}
