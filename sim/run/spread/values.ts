/** The values that a replica has of one key during a run, which label its lane. */
import type { LaneValue } from "../../explain/spread/model.ts";
import { formatValue } from "../../explain/value.ts";
import { countOf } from "../../text/units.ts";
import type { KeyState, WriteHistory } from "./history.ts";
import { valueIn } from "./holdings.ts";

const LONGEST_VALUE = 30;

/** By a key's states, and then by node. All writes of a key share them. */
const known = new WeakMap<readonly KeyState[], LaneValue[][]>();

export function valuesOn(history: WriteHistory, key: string, node: number): readonly LaneValue[] {
  const states = history.states.get(key);
  if (states === undefined) return [];

  if (!known.has(states)) known.set(states, valuesByNode(history, states));
  return known.get(states)![node] ?? [];
}

function valuesByNode(history: WriteHistory, states: readonly KeyState[]): LaneValue[][] {
  const byNode: LaneValue[][] = [];
  for (const { node, timeNs, entry } of states) {
    const values = (byNode[node] ??= []);
    const text = entry === undefined ? undefined : valueText(valueIn(entry, history));
    if (text !== values.at(-1)?.text) values.push({ timeNs, text });
  }
  return byNode;
}

/** Two long sets begin alike, so their sizes say more than their first elements. */
function valueText(value: unknown): string {
  const isLongList = Array.isArray(value) && formatValue(value, Infinity).length > LONGEST_VALUE;
  return isLongList ? countOf(value.length, "element") : formatValue(value, LONGEST_VALUE);
}
