/** Faults of links as phrases. */
import { faultRecord } from "../faults/kinds.ts";
import type { FaultData } from "./fault.ts";
import { formatDistribution, formatShare } from "./quantity.ts";
import { formatInstant } from "../text/times.ts";
import { countOf } from "../text/units.ts";
import { listOf } from "./value.ts";

/** The phrase of a fault that cuts links or worsens them; undefined for all others. `nodes`: the names of all nodes. */
export function linkPhrase(kind: string, data: FaultData, nodes: readonly string[]): string | undefined {
  const { groups } = data;
  switch (kind) {
    case "partition":
      return groups === undefined ? undefined : partitionPhrase(groups, nodes);
    case "block":
      return groups === undefined ? undefined : blockPhrase(groups);
    case "bridge":
      return groups === undefined ? undefined : bridgePhrase(groups, nodes);
    case "ring":
      return groups === undefined ? undefined : ringPhrase(groups);
    case "slow":
      return `messages ${where(data)} take ${data["by"] === undefined ? "longer" : `${formatDistribution(data["by"])} longer`}`;
    case "flaky":
      if (isCutLink(kind, data)) return `${linksOf(data)} cut`;
      return `${share(data, "loss")} of messages ${where(data)} are dropped`;
    case "duplicate":
      return `${share(data, "rate")} of messages ${where(data)} are duplicated`;
    case "corrupt":
      return `${share(data, "rate")} of messages ${where(data)} are corrupted`;
    case "burst":
      return burstPhrase(data);
    case "clog":
      return clogPhrase(data);
    case "swizzle":
      return swizzlePhrase(data);
    default:
      return undefined;
  }
}

export const isCutLink = (kind: string, { link, groups, loss }: FaultData): boolean =>
  kind === "flaky" && Boolean(link) && groups !== undefined && loss === 1;

export const CUT_LINK = "cut link";

/** A fault's name in a sentence. */
export const faultNoun = (kind: string, isCut = false): string =>
  isCut ? CUT_LINK : (faultRecord(kind)?.noun ?? kind);

/** `the link between n1 and n2 is` */
export const linksOf = (data: FaultData): string =>
  data.groups?.flat().length === 2 ? `the link ${where(data)} is` : `the links ${where(data)} are`;

/** All links of some nodes, or those between two sides. */
function where({ nodes = [], groups, link }: FaultData): string {
  const [near = [], far = []] = groups ?? [];
  if (isSameGroup(near, far)) return `among ${listOf(near)}`;
  if (!link || !groups) return `to and from ${listOf(nodes)}`;
  return near.length > 1
    ? `between ${listOf(near)} on one side and ${listOf(far)} on the other`
    : `between ${listOf(near)} and ${listOf(far)}`;
}

function clogPhrase(data: FaultData): string {
  const { groups: [from = [], to = []] = [], oneWay, message, count, copy } = data;
  const path = oneWay === true ? direction(from, to) : where(data);
  const noun = message === undefined ? "message" : `${String(message)} message`;
  const held = copy === true ? "duplicated, with the copy held back" : "held back";
  if (count === undefined) return `${noun}s ${path} are ${held}`;
  const each = oneWay === true && from.length * to.length === 1 ? "" : " on each link";
  const subject = count === 1 ? `${noun} ${path} is` : `${String(count)} ${noun}s ${path} are`;
  return `the next ${subject} ${held}${each}`;
}

const share = (data: FaultData, name: string): string => (data[name] === undefined ? "a share" : formatShare(data[name]));

function partitionPhrase(groups: readonly (readonly string[])[], nodes: readonly string[]): string {
  const sides = [...groups.filter((group) => group.length > 0), ...forgottenBy(groups, nodes)];
  if (sides.length !== 2) return `the network splits into ${countOf(sides.length, "group")}: ${sides.map((side) => side.join(", ")).join(" | ")}`;
  const [near, far] = sides as [readonly string[], readonly string[]];
  return `${listOf(near)} ${near.length === 1 ? "is" : "are"} partitioned from ${listOf(far)}`;
}

/** The nodes in no group, each by itself. */
function forgottenBy(groups: readonly (readonly string[])[], nodes: readonly string[]): string[][] {
  return nodes.filter((node) => !groups.some((group) => group.includes(node))).map((node) => [node]);
}

function blockPhrase([from = [], to = []]: readonly (readonly string[])[]): string {
  return `messages ${direction(from, to)} are blocked`;
}

export function unblockPhrase([from = [], to = []]: readonly (readonly string[])[]): string {
  return `messages ${direction(from, to)} are no longer blocked`;
}

/** A node sends nothing to itself, so a side with one node is left out of the other side. */
function direction(from: readonly string[], to: readonly string[]): string {
  if (isSameGroup(from, to)) return `among ${listOf(from)}`;
  const without = (side: readonly string[], other: readonly string[]): readonly string[] =>
    other.length === 1 && side.length > 1 ? side.filter((node) => node !== other[0]) : side;
  return `from ${listOf(without(from, to))} to ${listOf(without(to, from))}`;
}

const isSameGroup = (a: readonly string[], b: readonly string[]): boolean =>
  a.length > 1 && a.length === b.length && a.every((node) => b.includes(node));

function bridgePhrase(groups: readonly (readonly string[])[], nodes: readonly string[]): string {
  const [near = [], middle = [], far = []] = groups;
  const alone = forgottenBy(groups, nodes).flat();
  const rest = alone.length === 0 ? "" : `; ${listOf(alone)} ${alone.length === 1 ? "is" : "are"} isolated`;
  const isOne = near.length === 1;
  return `${listOf(near)} ${isOne ? "is" : "are"} partitioned from ${listOf(far)}; ${listOf(middle)} can reach both sides${rest}`;
}

/** Each group begins with the one that sees it. */
function ringPhrase(groups: readonly (readonly string[])[]): string {
  const seen = groups.map(([node = "", ...others]) => `${node} reaches ${others.length === 0 ? "no other node" : listOf(others)}`);
  return `each node reaches a different majority: ${seen.join("; ")}`;
}

function burstPhrase(data: FaultData): string {
  const turns = data["good"] === undefined ? "" : ` (length ${formatDistribution(data["bad"])}, gap ${formatDistribution(data["good"])})`;
  return `${share(data, "loss")} of messages ${where(data)} are dropped during bursts${turns}`;
}

interface Step {
  readonly node: string;
  readonly atNs: number;
}

function swizzlePhrase(data: FaultData): string {
  const [clogs, unclogs] = [data["clogs"], data["unclogs"]] as (readonly Step[] | undefined)[];
  if (clogs === undefined) return `the links of ${listOf(data.nodes ?? [])} stall, one node at a time`;
  const [first] = clogs;
  const inTurn =
    first !== undefined && clogs.length === 1
      ? `the links of ${first.node} stall at ${formatInstant(first.atNs)}`
      : `the links of ${listOf(clogs.map(({ node }) => node))} stall in turn, the last at ${formatInstant(clogs.at(-1)?.atNs ?? 0)}`;
  if (unclogs === undefined) return inTurn;
  if (clogs.length === 1) return `${inTurn} and recover at ${formatInstant(unclogs[0]?.atNs ?? 0)}`;
  return `${inTurn}; they recover from ${formatInstant(unclogs[0]?.atNs ?? 0)} in the order ${unclogs.map(({ node }) => node).join(", ")}`;
}
