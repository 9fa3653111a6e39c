/**
 * The tables of the CRDT protocols: each replica's value, beside the counts, tags or timestamps by which it merges.
 * A tag (or dot) identifies one update by its replica and a counter. Each CRDT lists its columns, and a column turns
 * one replica's payload for one key into the lines of a cell.
 *
 * A payload is the CRDT's internal state for a key, such as a counter's count for each replica.
 */
import { listText, plainText } from "../model/layout/plainText.ts";
import {
  entriesOf,
  keysOf,
  nameOf,
  TABLES_TAB,
  type Data,
  type Display,
  type Snapshot,
  type Table,
} from "./display.ts";
import { formatInstant } from "../../sim/text/times.ts";
import { setDifferences } from "../drawing/sets.ts";

/** Shortens the replica ids in a tag: `n1.4711:2` becomes `n1#2`. */
type TagShortener = (id: string) => string;
type Column = (payload: any, tag: TagShortener) => string[];
type Columns = { readonly [title: string]: Column };

const MOST_KEYS = 3;
const MOST_LINES = 8;
/** Sets of this size can be compared at a glance. */
const FEW_ELEMENTS = 4;
const MOST_ELEMENTS = 40;

/**
 * A replica's id is its node and a random number, such as `n1.4711`. The number is kept only if the node has had
 * several ids. `seen` has the ids that a replica knows.
 */
function tagsIn({ nodes }: Snapshot): TagShortener {
  const ids = [...new Set(nodes.flatMap(({ state }) => keysOf(state["seen"])))];
  const nodeOf = (id: string): string => id.replace(/\.\d+$/, "");
  const short = (id: string): string =>
    ids.some((other) => other !== id && nodeOf(other) === nodeOf(id)) ? id : nodeOf(id);
  return (text) => text.replace(/[^:>]+\.\d+/g, short).replace(":", "#");
}

/** One table for each of a few keys, the selected key first. If long sets differ, a table of differences leads. */
function tablesOf(columns: Columns, snapshot: Snapshot): Table[] {
  const { nodes, key: selected } = snapshot;
  const tag = tagsIn(snapshot);
  const keys = keysOf(Object.assign({}, ...nodes.map(({ state }) => state["values"])));
  const chosen = keys.toSorted((a, b) => Number(b === selected) - Number(a === selected)).slice(0, MOST_KEYS);
  if (chosen.length === 0) return [{ title: "Replicas", columns: [], rows: [], empty: "No updates yet." }];

  // `values` has what a read returns, and `objects` has the payloads. Without payloads, only the values are shown.
  const shownColumns = nodes.some(({ state }) => state["objects"]) ? columns : {};
  const tables = chosen.map((key) => {
    const rows = nodes.map((node) => {
      const { values, objects } = node.state;
      const cell = (column: Column): string => {
        if (values !== undefined && !objects) return "not recorded";
        const payload = objects?.[key];
        if (!payload) return "–";
        return listText(column(payload, tag), "\n", MOST_LINES) || "–";
      };
      const value = values?.[key] === undefined ? "no update yet" : plainText(values[key]);
      return [nameOf(node), value, ...Object.values(shownColumns).map(cell)];
    });
    const title = keys.length > MOST_KEYS ? `${key} (one of ${keys.length} keys)` : key;
    return { title, columns: ["replica", "value", ...Object.keys(shownColumns)], rows };
  });

  const firstKeyValues = nodes.map(({ state }) => state["values"]?.[chosen[0]!]);
  const differences = setDifferences(firstKeyValues, MOST_ELEMENTS);
  const rows = nodes.flatMap((node, at) => (differences[at] ? [[nameOf(node), differences[at]]] : []));
  const isLong = firstKeyValues.some((value) => value?.length > FEW_ELEMENTS);
  if (rows.length === 0 || !isLong) return tables;
  return [{ title: `Differences in ${chosen[0]}`, columns: ["replica", "elements"], rows }, ...tables];
}

const crdt = (note: NonNullable<Display["notes"]>[string], columns: Columns): Display => ({
  tables: { title: "Replicas", of: (snapshot) => tablesOf(columns, snapshot) },
  notes: { [TABLES_TAB]: note },
});

const counts: Column = (vector, tag) => [listText(entriesOf(vector).map(([id, count]) => `${tag(id)}:\u00a0${count}`))];
const elements = (set: Data): string[] => [listText(keysOf(set).map((text) => plainText(JSON.parse(text))))];
const byTag =
  (text: (item: any) => string): Column =>
  (items, tag) =>
    entriesOf(items).map(([dot, item]) => `${text(item)} (${tag(dot)})`);
const additions: Column = (added, tag) =>
  entriesOf(added)
    .filter(([, dots]) => keysOf(dots).length > 0)
    .map(([element, dots]) => `${plainText(JSON.parse(element))} (${listText(keysOf(dots).map(tag))})`);

const TAGS = "The tag n1#2 names n1’s second update.";

/** The note below a counter's table. Replicas that exchange operations, not states, keep one count under `all`. */
const counterNote =
  (value: string) =>
  ({ nodes }: Snapshot): string => {
    const hasSingleTotal = nodes.some(({ state }) =>
      entriesOf(state["objects"]).some(([, counter]) => "all" in (counter.up ?? counter)),
    );
    if (hasSingleTotal) return "These replicas exchange operations, and add each one to a single total.";
    return `Each replica counts its own updates. A merge keeps the larger count for each replica. ${value}`;
  };

const lastWriter: Columns = {
  timestamp: ({ time }) => [formatInstant(time)],
  "written at": ({ replica }, tag) => [tag(replica)],
};

const flag = (winner: string): Display =>
  crdt(`An update replaces those that it has seen. If concurrent ones remain, ${winner} wins. ${TAGS}`, {
    "current updates (tag)": byTag((isOn) => (isOn ? "enable" : "disable")),
  });

/** A sequence CRDT. `placeText` describes how an element is attached to its neighbour. */
function sequenceDisplay(placeText: (place: any, valueAt: (dot: string) => string) => string): Display {
  const inserted: Column = ({ written, removed }, tag) =>
    entriesOf(written).map(([dot, { value, place }]) => {
      const where = placeText(place, (other) => (written[other] ? plainText(written[other].value) : tag(other)));
      return `${plainText(value)} (${tag(dot)}) ${where}${removed[dot] ? ", removed" : ""}`;
    });
  const note = "Each element is attached to a neighbour, not to an index. A removed one stays as a tombstone.";
  return crdt(`${note} ${TAGS}`, { "elements (tag)": inserted });
}

/**
 * A bounded counter's rights to decrement, keyed `from>to`. An increment is a right that a replica grants to itself,
 * so `rights(true)` lists the increments, and `rights(false)` the transfers between replicas.
 */
const rights =
  (areSelfGranted: boolean): Column =>
  (escrow, tag) =>
    entriesOf(escrow.rights).flatMap(([pair, count]) => {
      const [from, to] = tag(pair).split(">");
      if ((from === to) !== areSelfGranted) return [];
      return [areSelfGranted ? `${from}: ${count}` : `${from} → ${to}: ${count}`];
    });

export const crdts = {
  "crdt-g-counter": crdt(counterNote("The value is their sum."), { increments: counts }),
  "crdt-pn-counter": crdt(counterNote("The value is the increments minus the decrements."), {
    increments: ({ up }, tag) => counts(up, tag),
    decrements: ({ down }, tag) => counts(down, tag),
  }),
  "crdt-bounded-counter": crdt("A replica may decrement only what it has added, or was given by another replica.", {
    increments: rights(true),
    "rights given": rights(false),
    decrements: ({ used }, tag) => counts(used, tag),
  }),
  "crdt-lww-register": crdt("A merge keeps the write with the later timestamp.", lastWriter),
  "crdt-lww-cart": crdt("The whole set is one value. A merge keeps the set with the later timestamp.", lastWriter),
  "crdt-lww-element-set": crdt("For each element, a merge keeps the add or remove with the later timestamp.", {
    "last update": (set, tag) =>
      entriesOf(set).map(
        ([element, [isAdd, time, replica]]) =>
          `${isAdd ? "add" : "remove"} ${plainText(JSON.parse(element))} at ${formatInstant(time)} by ${tag(replica)}`,
      ),
  }),
  "crdt-mv-register": crdt(`A write replaces the values that it has seen. Others stay as siblings. ${TAGS}`, {
    "siblings (tag)": byTag(plainText),
  }),
  "crdt-ew-flag": flag("enable"),
  "crdt-dw-flag": flag("disable"),
  "crdt-g-set": crdt("A merge takes the union. Nothing can be removed.", {}),
  "crdt-2p-set": crdt("A merge takes the union of each column. A removed element can never return.", {
    added: ({ added }) => elements(added),
    removed: ({ removed }) => elements(removed),
  }),
  "crdt-or-set": crdt(
    `A remove cancels the tags that it has seen. An element is in the set while it has a tag left. ${TAGS}`,
    {
      "added (tags)": ({ added }, tag) => additions(added, tag),
      "removed tags": ({ removed }, tag) => [listText(keysOf(removed).map(tag))],
    },
  ),
  "crdt-orswot": crdt(`A merge drops a tag that the other replica has seen but no longer has. ${TAGS}`, {
    "elements (tags)": additions,
  }),
  "crdt-map": crdt(`A remove drops the increments that it has seen. Concurrent ones survive. ${TAGS}`, {
    "increments (tag)": byTag((by) => `+${by}`),
  }),
  "crdt-rga": sequenceDisplay((after, valueAt) => (after === null ? "at the start" : `after ${valueAt(after)}`)),
  "crdt-fugue": sequenceDisplay(({ parent, side }, valueAt) =>
    parent === null ? "at the root" : `${side} of ${valueAt(parent)}`,
  ),
  "crdt-tree": crdt(
    "The value gives each item’s parent. Moves apply in timestamp order, and one that would form a cycle is skipped.",
    {
      "moves, newest first": ({ log }, tag) =>
        log.toReversed().map(({ node, to, replica }: Data) => `${node} under ${to}, by ${tag(replica)}`),
    },
  ),
};
