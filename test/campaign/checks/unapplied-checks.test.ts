/** Broken modules whose check is declared where a run does not look, or is dropped only by the additional runs. */
import { expect, test } from "vitest";
import { isNightly, slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folderWith } from "../../cli/hunting.ts";

/** The nodes of `apart` never communicate. Those of `detector` emit `evicted` after 30 s without a heartbeat. */
const moduleOf = (
  body: string,
): string => `import { defineInvariant, defineSystem, protocols, seconds } from "splitbrain";
const apart = {
  name: "apart",
  model: "kv",
  boot: () => ({ values: {}, role: "replica" }),
  replicated: (state) => state.values,
  onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write: (state, request, ctx) => { state.values[request.key] = request.value; ctx.reply(request, { type: "ok" }); },
  },
};
const detector = {
  ...apart,
  events: { evicted: "A peer was evicted." },
  metrics: { evictions: { kind: "count", event: "evicted", summary: "Evictions." } },
  promises: { "evictions.count": "== 0" },
  onStart: (state, ctx) => ctx.setTimer("beat", 1),
  onMessage: { Beat: (state, message, from, ctx) => ctx.setTimer("evict", seconds(30), from) },
  onTimer: {
    beat(state, ctx) { for (const peer of ctx.peers) ctx.send(peer, { type: "Beat" }); ctx.setTimer("beat", seconds(0.2)); },
    evict: (state, ctx) => ctx.emit("evicted"),
  },
};
const converging = { ...apart, promises: { converged: { within: "1s" } } };
const noWrites = (_, id, view) => Object.keys(view.shown(id).values).length ? { message: "written", nodes: [] } : undefined;
const guard = (hooks) => ({ invariants: [{ name: "guard", summary: "Fails.", begin: () => ({}), ...hooks }] });
const system = (store) => defineSystem({ ...converging, name: "system", replicated: () => 0, parts: { store } });
export default ${body};`;

async function hunted(body: string, ...flags: string[]): Promise<string> {
  const scenario = "version: 1\nprotocol: ./p.js\nduration: 4s\nworkload: { rate: 10/s, until: 2s }\n";
  const cwd = folderWith({ "p.js": moduleOf(body), "s.yaml": scenario });
  const { code, stdout, stderr } = await splitbrain(["hunt", ...flags, "--workers", "1", "--runs", "2"], { cwd });
  expect(code, stdout + stderr).toBe(0);
  return stdout.replace(/\s+/g, " ");
}

const CASES: [RegExp, string, string[]?][] = [
  [/Partly checked: skipped evictions.count in \d runs? with longFaults, because its limit/, "detector"],
  [
    /`converged` was never checked, because there were no two replicas.*Checked: invariants\./,
    "{ ...converging, holds: () => false }",
  ],
  [
    /converged for some keys/,
    '{ ...converging, replicated: ({ values }) => ({ ...values, id: 1 }), holds: (_, key) => key === "id" }',
  ],
  [
    /Not tested: .*converged for the part b/,
    `defineSystem({ ...converging, replicated: undefined,
      parts: { a: apart, b: { ...apart, replicated: () => ({ id: 1 }), holds: () => false } } })`,
  ],
  [
    /^(?!.*reads `role`).*“store\/guard” reads `writes`, which was always undefined/,
    'system({ ...apart, invariants: [defineInvariant("guard", (node) => node.role === "replica" && !node.writes)] })',
  ],
  [
    /Not tested: skipped check \(guard/,
    '{ ...apart, ...guard({ onReply: () => ({ message: "broken", nodes: ["n1", "n2"] }) }) }',
    ["s.yaml", "--set", "faults=[{ at: 0s, twin: n1 }]"],
  ],
  [
    /`store\/guard` was never checked, because nothing triggered/,
    "system({ ...apart, ...guard({ summary: protocols.raft.invariants[0].summary, onReply: noWrites }) })",
  ],
  [/Not tested: .*store\/converged/, "system(converging)"],
  [/Not tested: .*store\/linearizable/, "system({ ...apart, promisesWith: () => ({ linearizable: true }) })"],
  [/`guard` was never checked, because `versions`/, "{ ...apart, versions: { 2: guard({ onChange: noWrites }) } }"],
  [/`store\/guard` was never checked/, "system({ ...apart, versions: { 2: guard({ onChange: noWrites }) } })"],
  [/Not tested: .*store\/unfinished/, 'system({ ...apart, unfinished: () => "No job finished." })'],
  [/`guarantees` was never checked/, "{ ...apart, guarantees: { linearizable: true } }"],
  [/Not tested: .*onUpdate of guard/, "{ ...apart, ...guard({ onReply() {}, onUpdate: noWrites }) }"],
  [
    /Not tested: .*linearizable/,
    `{ ...apart, options: { safe: { type: "boolean", default: false } },
      promisesWith: ({ safe }) => (safe ? { linearizable: true } : {}) }`,
  ],
  [
    /guard was not checked at every change, because its `fields` lists only role/,
    '{ ...apart, ...guard({ fields: ["role"], onChange: noWrites }) }',
    ["s.yaml", "--verbose"],
  ],
  [
    /Partly checked: skipped evictions.count in \d runs?, because it is not guaranteed with these faults/,
    '{ ...detector, promisesWith: (_, { uses }) => (uses("crash") ? { "evictions.count": false } : {}) }',
    ["./p.js", "--no-long-faults"],
  ],
  [/Partly checked: skipped evictions.count in the walks/, "detector", ["./p.js", "--seed", "32", "--no-long-faults"]],
];

test.each(isNightly ? CASES : CASES.slice(0, 8))(
  "a hunt reports %s",
  slow,
  async (report, body, flags = ["s.yaml"]) => {
    expect(await hunted(body, ...flags)).toMatch(report);
  },
);
