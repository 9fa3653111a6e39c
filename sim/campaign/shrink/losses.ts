/** Turns the pins of lost messages back into faults. One outage reads better than a pin for each of its heartbeats. */
import { faultsOf, oneOrList, pinsOf, startOf, timeOf, timeText, withFaults, without, withPins } from "./data.ts";
import type { Fields, ScenarioData } from "./data.ts";
import type { Bench, Pass } from "./pass.ts";
import { neededPins } from "./pins.ts";
import type { Loss } from "./record.ts";

const MS = 1_000_000;
/** A fault in place of one pin would be that pin in disguise. */
const FEWEST_PINS = 2;
/** Losses that are no outage can be split in many ways, all in vain. */
const MOST_ATTEMPTS = 80;

type Span = readonly [fromNs: number, untilNs: number];

const spanOf = (item: Fields): Span => [startOf(item), startOf(item) + (timeOf(item["for"]) ?? 0)];
const inOrder = (items: readonly Fields[]): Fields[] => items.toSorted((a, b) => startOf(a) - startOf(b));

function windowAround(spans: readonly Span[]): Fields {
  const fromNs = Math.min(...spans.map(([from]) => from));
  return { at: timeText(fromNs), for: timeText(Math.max(...spans.map(([, until]) => until)) - fromNs) };
}

/** Some of the lost messages, and the faults that would lose them too. */
interface Outage {
  covers(pin: Fields): boolean;
  faultsFor(pins: readonly Fields[]): Fields[];
}

export const lossesAsFaults: Pass = async (bench) => {
  const { search, observe, record } = bench;
  const before = search.data;
  const lost = (): Fields[] => inOrder(pinsOf(search.data).filter((pin) => pin["lost"] === true));
  const lastAttempt = search.attempts + MOST_ATTEMPTS;
  const losses = lost().length < FEWEST_PINS ? [] : (record?.(before).losses() ?? []);
  const replace = async (pins: readonly Fields[], outage: Outage): Promise<void> => {
    if (pins.length < FEWEST_PINS || search.attempts >= lastAttempt) return;
    const windows = [pins.map(spanOf), pins.map((pin) => narrowed(pin, losses))].map(windowAround);
    const faults = outage.faultsFor(pins).flatMap((fault) => windows.map((window) => ({ ...window, ...fault })));
    if (await search.acceptsOne(faults.map((fault) => withFaultFor(search.data, pins, fault)))) return;
    for (const part of splitAtLargestGap(pins)) await replace(part, outage);
  };
  const outages = losses.length === 0 ? [] : outagesOf(before, observe(before)?.nodes ?? [], lost());
  for (const outage of outages) await replace(lost().filter(outage.covers), outage);
  await mergeNeighbours(bench, pinsOf, withPins, () => true);
  // A longer outage than the scenario had may break the protocol's assumptions, so its own faults stay apart.
  await mergeNeighbours(bench, faultsOf, withFaults, (fault) => !faultsOf(before).includes(fault));
  if (search.data !== before) await neededPins(bench);
};

/** The widest first: all losses at a node, those of a sender or a receiver, and those of one link. */
function outagesOf(data: ScenarioData, nodes: readonly string[], lost: readonly Fields[]): Outage[] {
  const namesIn = (pins: readonly Fields[], key: string): unknown =>
    oneOrList([...new Set(pins.map((pin) => pin[key]))].sort());
  const block = (pins: readonly Fields[]): Fields[] => [
    { block: { from: namesIn(pins, "node"), to: namesIn(pins, "to") } },
  ];
  // A crash also loses state. It may fail the correct protocol too, unless the scenario or a mutant rules that out.
  const mayCrash = faultsOf(data).some((fault) => "crash" in fault) || "mutant" in Object(data["options"]);
  const ofNodes = nodes.flatMap((name): Outage[] => [
    {
      covers: ({ node, to }) => node === name || to === name,
      faultsFor: () => [{ isolate: name }, ...(mayCrash ? [{ crash: name }] : [])],
    },
    { covers: ({ node }) => node === name, faultsFor: block },
    { covers: ({ to }) => to === name, faultsFor: block },
  ]);
  const links = new Map(lost.map((pin) => [`${pin["node"]} ${pin["to"]}`, pin]));
  const ofLinks = [...links.values()].map((link): Outage => ({
    covers: ({ node, to }) => node === link["node"] && to === link["to"],
    faultsFor: block,
  }));
  return [...ofNodes.sort((a, b) => lost.filter(b.covers).length - lost.filter(a.covers).length), ...ofLinks];
}

/** A pin's window is wider than its losses, and a fault would drop every other message in it. */
function narrowed(pin: Fields, losses: readonly Loss[]): Span {
  const [fromNs, untilNs] = spanOf(pin);
  const times = losses
    .filter(({ node, name, to }) => node === pin["node"] && name === pin["message"] && to === pin["to"])
    .flatMap(({ timeNs }) => (fromNs <= timeNs && timeNs <= untilNs ? timeNs : []));
  if (times.length === 0) return [fromNs, untilNs];
  return [times[0]! - (times[0]! % (MS / 10)), (Math.ceil(times.at(-1)! / MS) + 1) * MS];
}

function withFaultFor(data: ScenarioData, pins: readonly Fields[], fault: Fields): ScenarioData {
  const faults = faultsOf(data);
  const position = faults.findLastIndex((earlier) => startOf(earlier) <= startOf(fault)) + 1;
  const rest = pinsOf(data).filter((pin) => !pins.includes(pin));
  return withPins(withFaults(data, faults.toSpliced(position, 0, fault)), rest);
}

function splitAtLargestGap(pins: readonly Fields[]): Fields[][] {
  const gaps = pins.slice(1).map((pin, at) => startOf(pin) - startOf(pins[at]!));
  const cut = gaps.indexOf(Math.max(...gaps)) + 1;
  return [pins.slice(0, cut), pins.slice(cut)];
}

/** Two items that differ only in their windows become one. */
async function mergeNeighbours(
  { search }: Bench,
  listOf: (data: ScenarioData) => readonly Fields[],
  withList: (data: ScenarioData, items: readonly Fields[]) => ScenarioData,
  mayMerge: (item: Fields) => boolean,
): Promise<void> {
  const subjectOf = (item: Fields): string => JSON.stringify(without(item, "at", "for"));
  const lastAttempt = search.attempts + MOST_ATTEMPTS;
  for (let at = listOf(search.data).length - 2; at >= 0 && search.attempts < lastAttempt; at -= 1) {
    const items = listOf(search.data);
    const item = items[at]!;
    const next = items.slice(at + 1).find((other) => subjectOf(other) === subjectOf(item));
    if (next === undefined || ![item, next].every((neighbour) => mayMerge(neighbour) && "for" in neighbour)) continue;
    const merged = items.with(at, { ...item, ...windowAround([item, next].map(spanOf)) });
    await search.accepts(withList(search.data, merged.toSpliced(items.indexOf(next, at + 1), 1)));
  }
}
