/** What an outage hit, and why. Labels never decide whether there is an outage. */
import { groupBy } from "../../data/group-by.ts";
import type { Fates } from "../fates/fates.ts";
import { isUnserved } from "../fates/record.ts";
import type { Outage, OutagePlace, OutageReason } from "./outage.ts";

const MIN_GROUP = 5;
const MIN_OTHERS = 10;
/** A reason that few operations had says little about the outage. */
const MIN_REASON_SHARE = 0.25;

export interface Labels {
  /** In order of preference: the name of an operation's partition, zone and so on, by its row. */
  readonly places: readonly (readonly [OutagePlace["type"], (row: number) => string | undefined])[];
  /** By row, for those that were examined. */
  readonly reasons: ReadonlyMap<number, string | undefined>;
}

export function labelled(outage: Outage, fates: Fates, { places, reasons }: Labels): Outage {
  const sent = fates.log.rowsBetween(outage.fromNs, outage.untilNs + 1).filter((row) => fates.of(row) !== "inFlight");
  const deadlineNs = (row: number) => Math.min(fates.deadlineNs(row), fates.slowNs(row, outage.longestNs / 10));
  const unserved = new Set(sent.filter((row) => isUnserved(fates.of(row, deadlineNs(row)))));
  const place = (outage.scope === "all" ? [] : places)
    .map(([type, nameOf]) => ({ type, names: confinedTo(groupBy(sent, nameOf), unserved) }))
    .find(({ names }) => names.length > 0);
  const reason = commonest([...unserved].filter((row) => reasons.has(row)).map((row) => reasons.get(row)));
  return { ...outage, ...(place && { place }), ...(reason && { reason }) };
}

/** The groups that were mostly unserved, if the others were served. */
function confinedTo(groups: ReadonlyMap<string | undefined, number[]>, unserved: ReadonlySet<number>): string[] {
  const shareOf = (rows: readonly number[]): number => rows.filter((row) => unserved.has(row)).length / rows.length;
  const hit = new Set(
    [...groups].flatMap(([name, rows]) => (name && rows.length >= MIN_GROUP && shareOf(rows) >= 0.5 ? name : [])),
  );
  const others = [...groups].flatMap(([name, rows]) => (hit.has(name ?? "") ? [] : rows));
  return others.length >= MIN_OTHERS && shareOf(others) < 0.05 ? [...hit].sort() : [];
}

function commonest(texts: readonly (string | undefined)[]): OutageReason | undefined {
  const counts = new Map<string, number>();
  for (const text of texts) if (text !== undefined) counts.set(text, (counts.get(text) ?? 0) + 1);
  const [text, count = 0] = [...counts].sort((a, b) => b[1] - a[1])[0] ?? [];
  const known = texts.filter((one) => one !== undefined).length;
  // Reasons that name a key or a coordinator differ in their words, so one of them can stand as an example.
  return text === undefined || known < MIN_REASON_SHARE * texts.length
    ? undefined
    : { text, share: count / texts.length };
}
