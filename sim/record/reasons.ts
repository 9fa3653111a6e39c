/**
 * Why operations waited or failed, by the time that they spent on each reason. There are two sources. `samples` are the
 * reasons that the protocol declares from its nodes' state, such as the lack of a quorum. `attempts` say what became of
 * each of the client's requests. A declared reason is preferred.
 */
import { groupBy } from "../data/group-by.ts";
import { sumBy } from "../data/sum.ts";
import type { ReasonType, TypedReason } from "../protocol/live.ts";

/**
 * What became of one attempt's messages at a node.
 *
 * - `down`, `partitioned`, `dropped`: the request or its reply was lost.
 * - `paused`: the node was paused when the request was sent, or when the client stopped waiting for it.
 * - `redirected`: the node did not take the request, and named another node or none.
 * - `unanswered`: the node received the request, and had not replied when the client stopped waiting for it.
 */
export type AttemptFate = "down" | "partitioned" | "dropped" | "paused" | "redirected" | "unanswered";

export type Reason =
  | { readonly type: AttemptFate; readonly nodes: readonly string[] }
  /** From the protocol's `live.obstacle`, `quorums` or roles. `isExample`: other operations had other sentences. */
  | { readonly type: "declared"; readonly text: string; readonly isExample?: true };

/** One part of a wait: when it was first seen, and how long it lasted. */
type Stage = { readonly atNs: number; readonly ns: number };

/** One operation's wait. Each list covers all of it that was seen, also the parts without a reason. */
export interface Waiting {
  readonly attempts: (Stage & { readonly fate: AttemptFate | undefined; readonly node: string })[];
  readonly samples: (Stage & { readonly reason: TypedReason | undefined })[];
}

/** A reason that the nodes' state showed while `count` operations waited. An operation can meet several in turn. */
export interface DeclaredReason {
  readonly type: ReasonType;
  readonly text: string;
  readonly count: number;
}

const MOST_DECLARED = 10;

/** The most frequent first. A reason has its general wording if its details differed between the operations. */
export function declaredReasons(waits: readonly Waiting[]): DeclaredReason[] {
  const encounters = waits.flatMap((wait) => wait.samples.flatMap(({ reason }) => (reason ? { wait, ...reason } : [])));
  const reasons = Array.from(groupBy(encounters, ({ general }) => general).values(), (alike) => {
    const { type, text, general } = alike[0]!;
    const count = new Set(alike.map(({ wait }) => wait)).size;
    return { type, text: alike.every((sample) => sample.text === text) ? text : general, count };
  });
  return reasons.sort((a, b) => b.count - a.count).slice(0, MOST_DECLARED);
}

const MAJORITY = 0.5;

const totalNs = (parts: readonly { readonly ns: number }[]): number => sumBy(parts, ({ ns }) => ns);

/** The group of parts with the greatest share of the time. Parts without a key count only towards the total. */
function longestOf<Part extends { readonly ns: number }, Key>(
  stages: readonly Part[],
  keyOf: (part: Part) => Key | undefined,
) {
  const wholeNs = totalNs(stages);
  const known = [...groupBy(stages, keyOf)].flatMap(([key, parts]) =>
    key === undefined ? [] : { key, parts, share: totalNs(parts) / wholeNs },
  );
  return known.sort((a, b) => b.share - a.share)[0];
}

/** The reason that holds for more than the share `least` of the time that these operations waited before `untilNs`. */
export function mainReason(
  waits: readonly Waiting[],
  { least = MAJORITY, untilNs = Infinity } = {},
): { readonly reason: Reason; readonly share: number } | undefined {
  const isEarly = ({ atNs }: Stage): boolean => atNs < untilNs;
  const samples = waits.flatMap((wait) => wait.samples.filter(isEarly));
  const declared = longestOf(samples, ({ reason }) => reason?.text);
  if (declared && declared.share > least) {
    return { reason: { type: "declared", text: declared.key }, share: declared.share };
  }

  // Texts that name a key or a coordinator differ. If declared reasons dominate together, the longest is an example.
  if (declared && totalNs(samples.filter(({ reason }) => reason !== undefined)) > least * totalNs(samples)) {
    return { reason: { type: "declared", text: declared.key, isExample: true }, share: declared.share };
  }

  const longestFate = longestOf(
    waits.flatMap((wait) => wait.attempts.filter(isEarly)),
    ({ fate }) => fate,
  );
  if (longestFate === undefined || !(longestFate.share > least)) return undefined;
  return {
    reason: { type: longestFate.key, nodes: [...new Set(longestFate.parts.map(({ node }) => node))].sort() },
    share: longestFate.share,
  };
}
