/**
 * Makes each fault lose or delay fewer messages. What remains shows which direction of which link the failure needs, and
 * for how long, where a `partition` says only that two nodes were apart.
 */
import { ms } from "../../kernel/time.ts";
import { faultsOf, numberedNames, oneOrList, timeOf, timeText, withFaultAt, type Fields } from "./data.ts";
import { kindOf } from "./kinds.ts";
import type { Bench, Pass } from "./pass.ts";

export const fewerDisturbed: Pass = async (bench) => {
  const { search } = bench;
  for (let position = 0; position < faultsOf(search.data).length; position += 1) {
    let isMilder = true;
    while (isMilder && !search.isOver) isMilder = await acceptsMilder(bench, position);
  }
};

/** Whether some milder form of this fault still fails, and disturbs fewer messages. */
async function acceptsMilder({ search, observe }: Bench, position: number): Promise<boolean> {
  const { data } = search;
  const disturbed = observe(data)?.disturbed ?? 0;
  if (disturbed === 0) return false;

  const fault = faultsOf(data)[position] as Fields;
  const nodes = typeof data["nodes"] === "number" ? numberedNames("n", data["nodes"]) : [];
  for (const milder of [...onFewerLinks(fault, nodes), ...shortened(fault)]) {
    const candidate = withFaultAt(data, position, milder);
    const disturbsLess = (): boolean => (observe(candidate)?.disturbed ?? Infinity) < disturbed;
    if (await search.acceptsWanted(candidate, disturbsLess)) return true;
  }
  return false;
}

/** Each direction of a partition, or a `block` without one of its nodes. */
function onFewerLinks(fault: Fields, nodes: readonly string[]): Fields[] {
  const kind = kindOf(fault);
  const target = fault[kind];
  const blocking = (from: unknown, to: unknown): Fields => {
    const block = { from: plainSide(from), to: plainSide(to) };
    return Object.fromEntries(Object.entries(fault).map((entry) => (entry[0] === kind ? ["block", block] : entry)));
  };

  if (kind === "isolate") return [blocking(target, "rest"), blocking("rest", target)];
  if (kind === "partition" && Array.isArray(target) && target.length === 2) {
    return [blocking(target[0], target[1]), blocking(target[1], target[0])];
  }
  if (kind !== "block") return [];

  // `rest` would grow as the other side shrinks, so its nodes are named.
  const { from, to } = target as Fields;
  const senders = membersOf(from, to, nodes);
  const receivers = membersOf(to, from, nodes);
  return [
    ...withoutEach(senders).map((fewer) => blocking(fewer, to === "rest" ? receivers : to)),
    ...withoutEach(receivers).map((fewer) => blocking(from === "rest" ? senders : from, fewer)),
  ];
}

const isNameList = (side: unknown): side is readonly string[] =>
  Array.isArray(side) && side.every((name) => typeof name === "string");

const plainSide = (side: unknown): unknown => (isNameList(side) ? oneOrList(side) : side);

const withoutEach = (names: readonly string[]): string[][] =>
  names.length < 2 ? [] : names.map((name) => names.filter((other) => other !== name));

/** The names on a side such as `n1`, `[n1, n2]` or `rest`. None for a selector. */
function membersOf(side: unknown, otherSide: unknown, nodes: readonly string[]): readonly string[] {
  if (side === "rest") {
    const others = membersOf(otherSide, undefined, nodes);
    return others.length === 0 ? [] : nodes.filter((name) => !others.includes(name));
  }
  if (isNameList(side)) return side;
  return typeof side === "string" && nodes.includes(side) ? [side] : [];
}

/** The fault without a half or a quarter of its time, at its end or at its start. */
function shortened(fault: Fields): Fields[] {
  const startNs = timeOf(fault["at"]);
  const lengthNs = timeOf(fault["for"]);
  if (startNs === undefined || lengthNs === undefined) return [];

  const cutsNs = [2, 4].map((parts) => ms(Math.floor(lengthNs / ms(parts)))).filter((cutNs) => cutNs >= ms(10));
  return cutsNs.flatMap((cutNs) => [
    { ...fault, for: timeText(lengthNs - cutNs) },
    { ...fault, at: timeText(startNs + cutNs), for: timeText(lengthNs - cutNs) },
  ]);
}
