import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { run as runScenario } from "../../runs.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import { displayOf, displays } from "../../../viz/displays/index.ts";
import type { LiveState } from "../../../viz/live/stateWire.ts";
import { LiveSession } from "../../../viz/live/worker/session.ts";
import { stateOf } from "../../../viz/live/worker/state.ts";
import { cellText, entryText } from "../../../viz/model/layout/entries.ts";
import { briefText, plainText } from "../../../viz/model/layout/plainText.ts";
import { parse } from "../../determinism/scenarios.ts";
import { openTrace } from "../open.ts";
import { testedProtocols } from "../../registry.ts";

const start = (protocol: string, more = {}): LiveSession =>
  new LiveSession({ setups: [{ protocol, ...more }], actions: [] }, () => protocols);

const state = (session: LiveSession, field?: string): LiveState =>
  stateOf(session.clusters[0]!, "k1", field === undefined ? undefined : { field, top: 0, rows: 50, node: undefined });

const rowsOf = (session: LiveSession): string[][] =>
  state(session).shown.tables![0]!.rows.map((row) => row.map((cell) => (typeof cell === "string" ? cell : cell.text)));

function call(session: LiveSession, slot: number, f: string, value?: unknown): void {
  session.act({ type: "call", slot, f, key: "k1", ...(value !== undefined && { value }) });
  session.advance(300e6);
}

/** Calls the display directly, so that an exception in it fails the test. */
function textsIn({ story, shown: { open, tables = [] } }: LiveState): string[] {
  const own = (entry: unknown) => displays.get(story.header.protocol)?.entry?.(entry, open!.field);
  const cells = tables.flatMap(({ rows }) => rows.flat()).map((cell) => (typeof cell === "string" ? cell : cell.text));
  const entries = open!.of.flatMap((one) => {
    if (one.type === "log") return one.entries.map((entry) => own(entry) ?? entryText(entry));
    const values = one.type === "record" ? Object.values(one.record) : [];
    return values.map((value) => own(value) ?? `${cellText(value).main} ${cellText(value).rest}`);
  });
  return [...cells, ...entries];
}

test.each(testedProtocols)("%s has the same state live as in its replay, and none of it is JSON", (name) => {
  const session = start(name);
  for (const f of session.clusters[0]!.prepared.operations.filter((one) => one !== "read")) call(session, 0, f);
  const chunks: Uint8Array[] = [];
  runScenario(parse(session.export()[0]!.source), { write: (bytes) => void chunks.push(bytes) });
  const { run, desk } = openTrace(readTrace(Buffer.concat(chunks)));
  const { story, overviewTabs, shown: first } = state(session);
  const { tables, notes } = displayOf({ protocol: name });
  expect([Boolean(first.tables?.[0]?.rows.length), first.note !== ""]).toEqual([Boolean(tables), Boolean(notes)]);
  const fields = story.fields.filter(({ shape }) => shape !== "scalar").map((field) => field.name);
  for (const tab of [...overviewTabs, ...fields]) {
    const live = state(session, tab);
    const replay = desk.shown({ ...live.look, event: run.count - 1, key: "k1" });
    for (const part of ["tables", "graph", "partitions", "workflows", "note"] as const)
      expect(live.shown[part], `${tab} ${part}`).toEqual(replay[part]);
    expect(live.shown.open!.of, tab).toEqual(replay.open!.of);
    expect(textsIn(live).filter((text) => /[{}…]|undefined|NaN|\[object/.test(text))).toEqual([]);
  }
});

test("every display belongs to a bundled protocol", () => {
  expect(Object.keys(protocols)).toEqual(expect.arrayContaining([...displays.keys()]));
});

test("an observed-remove set shows the tag that a concurrent remove has not seen", () => {
  const session = start("crdt-or-set", { nodes: 2 });
  call(session, 0, "add", "milk");
  session.act({ type: "partition", groups: [0, 1] });
  call(session, 0, "add", "milk");
  call(session, 1, "remove", "milk");
  expect(rowsOf(session)).toEqual([
    ["n1", "milk", "milk (n1#1, n1#2)", "–"],
    ["n2", "none", "milk (n1#1)", "n1#1"],
  ]);
});

test("a transfer changes one balance on each of its shards", () => {
  const session = start("sharded-transactions", { options: { openingBalance: 50 } });
  call(session, 0, "transfer", { from: "k1", to: "k2", amount: 7 });
  session.advance(500e6);
  expect(rowsOf(session).map(([, , balances]) => balances)).toEqual(["k1 = 43 (−7)", "k2 = 57 (+7)", "none"]);
});

test.each([
  ["viewstamped", 0],
  ["raft", 1],
])("after a write, a crashed node of %s shows %i of them", (name, writes) => {
  const session = start(name);
  call(session, 0, "write");
  for (const slot of [0, 1, 2, 3]) session.act({ type: "crash", slot });
  expect(textsIn(state(session, "log")).filter((text) => text === "k1 = 1")).toHaveLength(1 + 4 * writes);
});

test("a candidate in a minority shows its two votes, and its voter names it", () => {
  const session = start("raft");
  const [a, b] = state(session).spans.flatMap(({ node, role }) => (role === "follower" ? [node] : []));
  const isInMinority = [0, 1, 2, 3, 4].map((node) => node === a || node === b);
  session.act({ type: "partition", groups: isInMinority.map(Number) });
  session.act({ type: "fire", side: 0, slot: a!, timer: "election", key: "" });
  session.advance(60e6);
  const votes = state(session).shown.votes!;
  expect([votes[a!]!.granted, votes[b!]!.text]).toEqual([isInMinority, `voted for n${a! + 1}`]);
  expect(votes.filter(({ text }) => text !== "")).toHaveLength(2);
});

test("data that does not fit is counted, not cut", () => {
  const many = Array.from({ length: 12 }, (_, at) => at);
  expect(plainText(many)).toBe("0, 1, 2, 3, 4, 5, 6, 7, 8, 9, and 2 more");
  expect(plainText({ timeout: 500e6, acks: many }, "", 40)).toBe("timeout 500ms, acks (12 items)");
  expect([briefText([1, 2], 14), briefText(many, 14)]).toEqual(["[1, 2]", "12 items"]);
});
