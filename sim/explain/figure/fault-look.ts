/** Each fault's shape and its few words, which identify it without colour. */
import { isCutLink } from "../links.ts";
import { faultRecord } from "../../faults/kinds.ts";
import type { FaultData } from "../../record/faults.ts";
import { formatDistribution, formatDrift, formatShare, formatTimeSpan } from "../quantity.ts";

/** Strokes within a circle of radius 10, starting from its centre. */
export const BADGES = {
  disk: "m-5-3.5a5 2 0 1 0 10 0a5 2 0 1 0-10 0v7a5 2 0 0 0 10 0v-7m-10 3.5a5 2 0 0 0 10 0",
  cpu: "m-3.5-3.5h7v7h-7zm2 0v-2.5m3 0v2.5m2 2h2.5m0 3h-2.5m-2 2v2.5m-3 0v-2.5m-2-2h-2.5m0-3h2.5",
  clock: "m0-6v6l4 2.5",
  pause: "m-3-4v8h1v-8zm5 0v8h1v-8z",
  kill: "m-4-4l8 8m0-8l-8 8",
  crash: "m1.5-6l-5 7h3l-1 5l5-7h-3z",
  other: "m0-5v6m0 3.5v.5",
};

export type LinkShape = "loss" | "delay" | "hold" | "duplicate" | "corrupt";

/** A partition has neither a badge nor a link's shape: its cuts show it. */
export interface FaultLook {
  readonly words: string;
  readonly link?: LinkShape;
  readonly badge?: keyof typeof BADGES;
  /** The badge is filled if something has stopped, and outlined if it is degraded. */
  readonly isStopped?: boolean;
}

// Old traces lack a fault's parameters.
const share = (value: unknown): string => (value === undefined ? "some" : formatShare(value));
const added = (by: unknown): string => (by === undefined ? "added" : `+${formatDistribution(by)}`);

function skewWords({ stopped, drift, by }: FaultData): string {
  if (stopped === true) return "clock stopped";
  if (drift !== undefined) return `clock drifts ${formatDrift(drift)}`;
  return typeof by === "number" ? `clock ${by < 0 ? "−" : "+"}${formatTimeSpan(Math.abs(by))}` : "clock skewed";
}

const LOOKS = new Map(
  Object.entries<(data: FaultData) => FaultLook>({
    isolate: () => ({ words: "isolated" }),
    partition: () => ({ words: "partitioned" }),
    bridge: () => ({ words: "reaches both sides" }),
    ring: () => ({ words: "ring partition" }),
    flaky: (data) => ({ link: "loss", words: isCutLink("flaky", data) ? "link cut" : `${share(data["loss"])} lost` }),
    burst: ({ loss }) => ({ link: "loss", words: `${share(loss)} lost in bursts` }),
    slow: ({ by }) => ({ link: "delay", words: `${added(by)} delay` }),
    duplicate: ({ rate }) => ({ link: "duplicate", words: `${share(rate)} duplicated` }),
    corrupt: ({ rate }) => ({ link: "corrupt", words: `${share(rate)} corrupted` }),
    clog: ({ message = "messages", copy }) => ({ link: "hold", words: `${copy ? "copies" : String(message)} held` }),
    swizzle: () => ({ link: "hold", words: "held in turn" }),
    diskSlow: ({ by }) => ({ badge: "disk", words: by === undefined ? "disk slow" : `disk ${added(by)}` }),
    diskStall: () => ({ badge: "disk", isStopped: true, words: "disk stalled" }),
    diskFull: () => ({ badge: "disk", isStopped: true, words: "disk full" }),
    diskError: () => ({ badge: "disk", words: "syncs fail" }),
    bitrot: () => ({ badge: "disk", words: "bit rot" }),
    lostWrite: () => ({ badge: "disk", words: "disk loses writes" }),
    misdirected: () => ({ badge: "disk", words: "writes misdirected" }),
    slowCpu: ({ by }) => ({ badge: "cpu", words: typeof by === "number" ? `CPU ${by}× slower` : "CPU slow" }),
    skew: (data) => ({ badge: "clock", isStopped: data["stopped"] === true, words: skewWords(data) }),
    pause: () => ({ badge: "pause", isStopped: true, words: "paused" }),
    crash: ({ lose }) => ({
      badge: "crash",
      isStopped: true,
      words: lose === "disk" ? "crashed, disk lost" : "crashed",
    }),
    restart: () => ({ badge: "crash", isStopped: true, words: "restarting" }),
    kill: () => ({ badge: "kill", isStopped: true, words: "killed" }),
    stop: () => ({ badge: "kill", words: "stopped" }),
  }),
);

/** `at`: the endpoints that carry its words. `nodes`: all nodes. */
export function faultLook(
  kind: string,
  data: FaultData,
  nodes: readonly string[],
): FaultLook & { readonly at: readonly string[] } {
  const { groups = [], nodes: targets = [] } = data;
  if (kind === "block") return blockLook(groups, nodes);
  const look = LOOKS.get(kind)?.(data) ?? { badge: "other", words: faultRecord(kind)?.noun ?? kind };
  if (kind === "bridge") return { ...look, at: groups[1] ?? [] };
  if (kind !== "partition") return { ...look, at: data["link"] === undefined ? targets : groups.flat() };
  const sides = groups.map((group) => group.filter((name) => nodes.includes(name)));
  const largest = sides.toSorted((a, b) => a.length - b.length).at(-1) ?? [];
  return {
    ...look,
    at: [...new Set([...nodes, ...groups.filter((_, at) => sides[at]!.length === 0).flat()])].filter(
      (name) => !largest.includes(name),
    ),
  };
}

function blockLook([from = [], to = []]: NonNullable<FaultData["groups"]>, nodes: readonly string[]) {
  const coversAll = nodes.length > 2 && nodes.every((node) => from.includes(node) || to.includes(node));
  if (coversAll && to.length === 1) return { words: "incoming blocked", at: to };
  if (coversAll && from.length === 1) return { words: "outgoing blocked", at: from };
  const text = (side: readonly string[]): string => (side.length > 3 ? `${side.length} nodes` : side.join(", "));
  // The label stands on the receivers, so many of them need no names.
  if (to.length > 2) return { words: `blocked from ${text(from)}`, at: to };
  return { words: `${text(from)} to ${text(to)} blocked`, at: to };
}
