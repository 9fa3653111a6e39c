/** The values that a replica has of one key during a run, which label its lane. */
import type { LaneValue } from "../../explain/spread/model.ts";
import { formatValue } from "../../explain/value.ts";
import { identityOf } from "../../record/copies/writes.ts";
import { countOf } from "../../text/units.ts";
import type { KeyState, WriteHistory } from "./history.ts";
import { valueIn } from "./holdings.ts";

const LONGEST_VALUE = 30;

/** By a key's states, and then by node. All writes of a key share them. */
const known = new WeakMap<readonly KeyState[], LaneValue[][]>();

export function valuesOn(history: WriteHistory, key: string, node: number): readonly LaneValue[] {
  const states = history.states.get(key);
  if (states === undefined) return [];

  if (!known.has(states)) known.set(states, valuesByNode(history, key, states));
  return known.get(states)![node] ?? [];
}

function valuesByNode(history: WriteHistory, key: string, states: readonly KeyState[]): LaneValue[][] {
  const field = writtenField(history, key, states);
  const byNode: LaneValue[][] = [];
  for (const { node, timeNs, entry } of states) {
    const values = (byNode[node] ??= []);
    const value: unknown = field === undefined ? valueIn(entry, history) : Object(entry)[field];
    const text = entry === undefined ? undefined : valueText(value);
    if (text !== values.at(-1)?.text) values.push({ timeNs, text });
  }
  return byNode;
}

/** If the protocol declares none: the only field that has a written value in every entry, as in `{ text, stamp }`. */
function writtenField(history: WriteHistory, key: string, states: readonly KeyState[]): string | undefined {
  const entries = states.map(({ entry }) => entry).filter((entry) => entry !== undefined);
  const areRecords = entries.every((entry) => Object(entry) === entry && !Array.isArray(entry));
  if (!areRecords || history.scenario.protocol.drawn?.replicas?.value !== undefined) return undefined;

  const written = new Set(history.writes.filter((write) => write.key === key).map(({ value }) => value));
  const fields = Object.keys(Object(entries[0])).filter((field) =>
    entries.every((entry) => written.has(identityOf(Object(entry)[field]))),
  );
  return fields.length === 1 ? fields[0] : undefined;
}

/** Two long sets begin alike, so their sizes say more than their first elements. */
function valueText(value: unknown): string {
  const isLongList = Array.isArray(value) && formatValue(value, Infinity).length > LONGEST_VALUE;
  return isLongList ? countOf(value.length, "element") : formatValue(value, LONGEST_VALUE);
}
