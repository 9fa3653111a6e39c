/**
 * Every kind of fact that a report can state, in the order in which they take its headline. `sim/observe/facts` finds them.
 * A failed check, or an expected violation, precedes them all.
 */
import { MIN_PARTIAL_NS } from "../../metrics/outages/outage.ts";
import { countOf } from "../../text/units.ts";
import { undoneText, type UndoFigures } from "../copies.ts";
import * as cluster from "./cluster.ts";
import * as data from "./data.ts";
import * as service from "./service.ts";
import { stateText, were, type ClusterState } from "./state.ts";

interface Counted {
  readonly count: number;
}

export interface FactRow<Figures> {
  /** A clause, or several sentences, without the first capital and the last full stop. */
  wording(figures: Figures): string;
  /** The metrics whose harm it states. */
  readonly metrics?: readonly string[];
  /** Its harm in a few words, for a verdict that names one of those metrics. */
  brief?(figures: Figures): string;
  /** Whether it also stands for the harm that this metric or check would show. */
  covers?(figures: Figures, metric: string): boolean;
  /** It ranks with the row above it, and the larger of the two comes first. */
  readonly isTied?: true;
  /** It qualifies the whole run, so it follows the most important fact. */
  readonly isSecond?: true;
  /** Default: its count. */
  size?(figures: Figures): number;
  /** The timeline or the totals say as much. */
  readonly isOnlyInHeadline?: true;
}

const row = <Figures extends Counted>(
  wording: (figures: Figures) => string,
  traits: Omit<FactRow<Figures>, "wording"> = {},
): FactRow<Figures> => ({ wording, ...traits });

const showsDowntime = (_: unknown, metric: string): boolean => metric === "unavailable.total";
const showsFailures = (_: unknown, metric: string): boolean => showsDowntime(_, metric) || metric === "availability";

const deadClause = ({ count }: Counted): string => `${countOf(count, "running node")} ${were(count)} declared dead`;

export const factKinds = {
  lost: row(data.lostText, { metrics: ["writes.lost"], brief: data.lostClause }),
  undone: row(({ count, causes }: Counted & Pick<UndoFigures, "causes">) => undoneText("", { total: count, causes }), {
    metrics: ["writes.undone"],
    brief: ({ count }) => undoneText("", { total: count, causes: [] }),
  }),
  appliedTwice: row(data.appliedTwiceText),
  heldDead: row(cluster.heldDeadText, { metrics: ["converged"], brief: cluster.heldDeadClause }),
  declaredDead: row(
    (fact: Counted & { readonly state?: ClusterState }) => deadClause(fact) + stateText(fact.state, "mostly"),
  ),
  outage: row(service.outagesText, {
    size: ({ lengthNs }) => lengthNs,
    brief: service.outageClause,
    covers: ({ isOpen, lengthNs }, name) =>
      name === "progress" ? isOpen === true && lengthNs >= MIN_PARTIAL_NS : name === "unavailable.total",
  }),
  tooFewInSync: row(cluster.tooFewInSyncText),
  unfinished: row(service.unfinishedText, {
    isOnlyInHeadline: true,
    brief: service.unfinishedClause,
    covers: showsFailures,
  }),
  unfinishedChange: row(cluster.unfinishedChangeText),
  differing: row(data.differingText),
  failed: row(service.failedText, { isOnlyInHeadline: true, brief: service.failedClause, covers: showsFailures }),
  stale: row(data.staleText, {
    isTied: true,
    metrics: ["staleness.share", "staleness.time.max"],
    brief: data.staleClause,
  }),
  refused: row(service.refusedText),
  declared: row(data.declaredText, {
    brief: data.declaredClause,
    covers: ({ metric }, name) => name === `${metric}.count`,
  }),
  overwritten: row(data.overwrittenText),
  slow: row(service.slowText, { isOnlyInHeadline: true, brief: service.slowClause, covers: showsDowntime }),
  slower: row(service.slowerText, { isOnlyInHeadline: true }),
  late: row(service.lateText),
  saturated: row(service.saturatedText),
  siblings: row(data.siblingsText),
  replaced: row(cluster.replacedText),
  unusedSide: row(cluster.unusedSideText, { isSecond: true }),
  /** Partitions and faults of links that dropped and delayed nothing. */
  idleFault: row(({ count }: Counted) => `${countOf(count, "network fault")} affected no message`),
  /** Only a run without any other fact, and without harm in its verdict, states it. */
  completed: row(service.completedText, { isOnlyInHeadline: true }),
};

export type FactKind = keyof typeof factKinds;
export type FiguresOf<Kind extends FactKind> = Parameters<(typeof factKinds)[Kind]["wording"]>[0];
export type Fact = { [Kind in FactKind]: { readonly kind: Kind } & FiguresOf<Kind> }[FactKind];

export const rowOf = ({ kind }: Fact) => factKinds[kind] as FactRow<Fact>;

const KINDS = Object.keys(factKinds) as FactKind[];

/** The position of its kind, or of the kind above with which that is tied. */
const rankOf = ({ kind }: Fact): number =>
  KINDS.findLastIndex((other, position) => position <= KINDS.indexOf(kind) && !factKinds[other].isTied);

const sizeOf = (fact: Fact): number => rowOf(fact).size?.(fact) ?? fact.count;

export function inOrderOfImportance(facts: readonly Fact[]): Fact[] {
  const sorted = facts.toSorted((a, b) => rankOf(a) - rankOf(b) || sizeOf(b) - sizeOf(a));
  const others = sorted.filter((fact) => !rowOf(fact).isSecond);
  return others.toSpliced(1, 0, ...sorted.filter((fact) => rowOf(fact).isSecond));
}
