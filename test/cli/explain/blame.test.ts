/** A post-mortem blames only what a rerun has shown to matter. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { PostMortem } from "../../../sim/app/explain/postmortem.ts";
import { emptyFolder, splitbrain } from "../cli.ts";
import { slow } from "../../cases.ts";

async function explained(protocol: string, scenario: string, runs = 0): Promise<PostMortem> {
  const cwd = emptyFolder();
  const defaults = `name: "p", boot: () => ({}), onMessage: {}, onRequest: {}`;
  writeFileSync(join(cwd, "p.mjs"), `export default { ${defaults}, ${protocol} };`);
  writeFileSync(join(cwd, "s.yaml"), `{ version: 1, protocol: ./p.mjs, ${scenario} }`);
  const { stdout, stderr } = await splitbrain(["explain", "s.yaml", "--runs", String(runs), "--json"], { cwd });
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout) as PostMortem;
}

/** n1 reports a backlog of 1, 2, 3, … once a second. */
const growing = `boot: () => ({ size: 0 }), events: { measured: "The backlog." },
  metrics: { backlog: { event: "measured", field: "size", summary: "The backlog." } },
  onStart: (_, ctx) => void (ctx.self === "n1" && ctx.setTimer("tick", 1e9)),
  onTimer: { tick(state, ctx) { ctx.emit("measured", { size: (state.size += 1) }); ctx.setTimer("tick", 1e9); } }`;

test("a harmless fault is not blamed, and the first symptom is the first sample over the limit", async () => {
  const { summary, timeline } = await explained(
    growing,
    `duration: 9500ms, faults: [{ at: 1500ms, for: 100ms, pause: n1 }], expect: { backlog.max: "< 4" }`,
  );
  expect(summary[1]).toMatch(/^It also happens without any injected fault/);
  expect(timeline.map(({ phase, timeNs }) => [phase, timeNs])).toEqual([["symptom", 4e9]]);
});

test("the count of faults is the file's, and the pins follow it, as in a hunt's report", async () => {
  const { summary } = await explained(
    `boot: () => ({ got: 0 }), onStart: (_, ctx) => void (ctx.self === "n1" && ctx.setTimer("send", 1e9)),
    onTimer: { send(_, ctx) { for (const peer of ctx.peers) ctx.send(peer, { type: "M" }); } },
    onMessage: { M(state) { state.got += 1; } },
    invariants: [{ name: "someone got it", summary: "A peer has it.",
      onEnd: (_, view) => (view.nodes.some((node) => view.shown(node).got) ? undefined : { message: "none has it" }) }]`,
    `nodes: 3, duration: 5s, faults: [{ at: 900ms, for: 200ms, crash: n2 }],
    timing: [{ at: 900ms, for: 200ms, node: n1, message: M, to: n3, lost: true }]`,
  );
  expect(summary[1]).toBe(
    "The scenario has 1 fault (plus 1 loss or delay under `timing`). Of its faults, it needs the crash fault on n2 at 900ms.",
  );
});

test("of two faults, the one that matters is blamed although the other is nearer", async () => {
  const { summary } = await explained(
    growing,
    `duration: 9500ms, faults: [{ at: 1500ms, for: 5s, pause: n1 }, { at: 1s, for: 9s, crash: n2 }, { at: 8s, for: 9s, crash: n3 }],
     expect: { backlog.count: ">= 9" }`,
  );
  expect(summary[1]).toMatch(/^It traces back to the pause fault on n1/);
});

test("a failure that needs two faults names both, and not a third", async () => {
  const { summary } = await explained(
    `boot: (ctx) => ({ boots: 0 }), durable: ["boots"],
     onStart(state, ctx) { state.boots += 1; ctx.persist(); },
     invariants: [{ name: "one restarts", summary: "", begin: () => ({}), onChange(_, node, view) {
       const nodes = ["n1", "n2"].filter((one) => view.shown(one)?.boots > 1);
       return nodes.length > 1 ? { message: "both restarted", nodes } : undefined;
     } }]`,
    `duration: 2s, workload: { clients: 0 }, faults: [{ at: 100ms, for: 50ms, crash: n1 },
     { at: 300ms, for: 50ms, crash: n3 }, { at: 500ms, for: 50ms, crash: n2 }]`,
  );
  expect(summary[1]).toMatch(
    /^It traces back to 2 faults, .*: the crash fault on n1 at 100ms; the crash fault on n2 at 500ms\.$/,
  );
});

test("a variant's replaced rule is named with its own line, even next to an equal function", async () => {
  const cwd = emptyFolder();
  const variant = `import { protocols } from "splitbrain";
const { raft } = protocols;
export const always = { yes: () => true };
const changes = {
  isFreeToVote: () => true,
};
export default { ...raft, name: "generous", rules: { ...raft.rules, ...changes } };`;
  const scenario = `{ version: 1, protocol: ./p.mjs, duration: 500ms, workload: { clients: 0 }, network: { latency: 40ms },
    options: { electionTimeout: 150ms..151ms, preVote: false }, expect: { invariants: true } }`;
  writeFileSync(join(cwd, "p.mjs"), variant);
  writeFileSync(join(cwd, "s.yaml"), scenario);
  const { stdout, stderr } = await splitbrain(["explain", "s.yaml", "--runs", "0"], { cwd });
  expect(stdout.replace(/\s+/g, " "), stderr).toMatch(/In short .* rule isFreeToVote \(p\.mjs:5\).* What happened/);
});

test("a fault that a late setup has postponed is still removed to see whether it matters", async () => {
  const cwd = emptyFolder();
  const files = {
    "api.mjs": `import { createServer } from "node:http";
      let count = 0;
      createServer((_, response) => response.end(String((count += 1)))).listen(80);`,
    "test.mjs": `import assert from "node:assert";
      const next = async () => Number(await (await fetch("http://api/")).text());
      export const setup = () => new Promise((resolve) => setTimeout(resolve, 2000)).then(next);
      export const client = () => fetch("http://api/").then(() => undefined);
      export const check = async () => assert.equal(seen ??= await next(), 3);
      let seen;`,
    "s.yaml": `{ version: 1, services: { api: { run: ./api.mjs } }, test: ./test.mjs, duration: 5s,
      workload: { clients: 1, script: [{ at: 200ms, client: c1 }] }, faults: [{ at: 1s, for: 100ms, kill: api }] }`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const { stdout, stderr } = await splitbrain(["explain", "s.yaml", "--runs", "0", "--json"], { cwd });
  expect(stdout, stderr).not.toBe("");
  // The first call moves from 0.2 s to the end of the setup, and the fault moves as far.
  expect(JSON.parse(stdout).summary[1]).toMatch(/^It traces back to the kill fault on api at 2\.8/);
});

test("a violation between two nodes shows the deciding step on both", async () => {
  const { path } = await explained(
    `boot: () => ({ vote: null, ticks: 0 }),
     onStart(_, ctx) { ctx.setTimer("vote", ctx.self === "n1" ? 3e8 : 1e8); ctx.setTimer("tick", 2e8); },
     onTimer: { vote(state, ctx) { state.vote = ctx.self; }, tick(state) { state.ticks += 1; } },
     invariants: [{ name: "one vote", summary: "", begin: () => null, onChange: (_, __, view) =>
       view.nodes.every((node) => view.shown(node)?.vote) ? { message: "both voted", nodes: view.nodes } : undefined }]`,
    "nodes: 2, duration: 1s",
  );
  expect(path.map(({ timeNs, text }) => [timeNs, text.split(";")[0]])).toEqual([
    [1e8, "n2 fires its vote timer"],
    [3e8, "n1 fires its vote timer"],
    [3e8, "both voted"],
  ]);
});

test("it does so too if the invariant knows the first node only from a list in its memory", async () => {
  const { path } = await explained(
    `boot: () => ({ holds: false, ticks: 0 }),
     onStart(_, ctx) { ctx.setTimer("lock", ctx.self === "n1" ? 3e8 : 1e8); ctx.setTimer("tick", 2e8); },
     onTimer: { lock(state) { state.holds = true; }, tick(state) { state.ticks += 1; } },
     invariants: [{ name: "one holder", summary: "", begin: () => new Set(), onChange(holders, node, view) {
       if (view.shown(node).holds) holders.add(node);
       return holders.size > 1 ? { message: "two holders", nodes: [...holders] } : undefined; } }]`,
    "nodes: 2, duration: 1s",
  );
  expect(path.map(({ text }) => text.split(";")[0])).toEqual([
    "n2 fires its lock timer",
    "n1 fires its lock timer",
    "two holders",
  ]);
});

test("a service time that is a range is shortened at both ends", async () => {
  const { remedies } = await explained(
    `options: { processingTime: { type: "durationRange", default: [8e8, 16e8] } },
     events: { done: "A job is done." }, metrics: { jobs: { event: "done", summary: "Jobs." } },
     onStart: (_, ctx) => ctx.setTimer("work", ctx.options.processingTime), onTimer: { work: (_, ctx) => ctx.emit("done") }`,
    `nodes: 1, duration: 201ms, expect: { jobs.count: ">= 1" }`,
    2,
  );
  expect(remedies).toMatchObject([{ what: "with processingTime=100ms..200ms", outcome: "unconfirmed" }]);
});

test("three times too much load needs four cores", async () => {
  const { remedies } = await explained(
    `model: "kv", onRequest: { read: (_, request, ctx) => ctx.reply(request, { type: "ok", value: null }) }`,
    `nodes: 1, duration: 2s, cpu: { perMessage: 100ms }, expect: { latency.p99: "< 150ms" },
     workload: { clients: 1, rate: 30/s, arrivals: regular, retry: false, operations: { read: 1 } }`,
    3,
  );
  expect(remedies).toMatchObject([{ what: "with cpu.cores=4", outcome: "unconfirmed" }]);
});

/** A timer of 100ms to 200ms races with one of 160ms, so 40% of the seeds lose. A pause delays only the first. */
const racing = `boot: () => ({ isDone: false }),
  onStart: (_, ctx) => ctx.setTimer("done", ctx.self === "n1" ? [1e8, 2e8] : 1.6e8),
  onTimer: { done(state) { state.isDone = true; } },
  invariants: [{ name: "n1 first", summary: "", begin: () => null, onChange: (_, __, view) =>
    view.shown("n2")?.isDone && !view.shown("n1")?.isDone ? { message: "n2 was first", nodes: view.nodes } : undefined }]`;

test("a fault that only widens a race is never called its cause, whichever seed is explained", async () => {
  const causes = [];
  for (const seed of [1, 2, 3, 4]) {
    const faults = "faults: [{ at: 50ms, for: 200ms, pause: n1 }]";
    causes.push((await explained(racing, `nodes: 2, duration: 300ms, seed: ${seed}, ${faults}`)).summary[1]!);
  }
  expect(causes.filter((cause) => !cause.startsWith("It also happens without any injected fault"))).toEqual([]);
  expect(causes.join()).toContain("at most makes it more likely");
});

/** The payment service is down for 6 s, from just before the last workflows start. */
async function remediesOf(step: string, length = "for: 6s, "): Promise<[string, string][]> {
  const cwd = emptyFolder();
  writeFileSync(
    join(cwd, "s.yaml"),
    `{ version: 1, protocol: workflow, nodes: [server, worker-1, payment], duration: 40s,
       options: { steps: { pay: { service: payment, ${step} } } },
       workload: { clients: 1, rate: 1/s, arrivals: regular, until: 4s },
       faults: [{ at: 2500ms, ${length}crash: payment }], expect: { workflows.deadLettered.count: "== 0" } }`,
  );
  const { stdout } = await splitbrain(["explain", "s.yaml", "--runs", "24", "--json"], { cwd });
  return (JSON.parse(stdout) as PostMortem).remedies.map(({ what, outcome }) => [what, outcome]);
}

test(
  "compensating instead of dead-lettering is no remedy, and enough attempts to outlast the fault are",
  slow,
  async () => {
    const remedies = await remediesOf("startToClose: 5s, retry: { maximumAttempts: 2 }");
    expect(remedies).toContainEqual(["with onFailure=compensate", "shifted"]);
    // Each attempt fails after 1 s, and the pauses are 1 s, 2 s and 4 s: the fourth starts after 10 s.
    expect(remedies).toContainEqual(["with steps.pay.retry.maximumAttempts=4", "unconfirmed"]);
  },
);

test("a longer timeout is a remedy too, but nothing is if the service never returns", slow, async () => {
  const helpful = (all: [string, string][]): string[] =>
    all.flatMap(([what, outcome]) => (what.startsWith("with ") && /gone|unconfirmed/.test(outcome) ? [what] : []));
  expect(helpful(await remediesOf("scheduleToClose: 4s"))).toEqual(["with steps.pay.scheduleToClose=16s"]);
  expect(helpful(await remediesOf("startToClose: 5s, retry: { maximumAttempts: 2 }", ""))).toEqual([]);
});

/** An update takes 10 ms. A pause makes two of them start together. */
const readThenWrite = `boot: () => ({ open: 0, isLost: false }),
  onRequest: { write(state, request, ctx) {
    state.isLost ||= state.open > 0; state.open += 1; ctx.setTimer("write", 1e7, request.client); ctx.reply(request, { type: "ok" });
  } },
  onTimer: { write(state) { state.open -= 1; } },
  invariants: [{ name: "no overlap", summary: "", begin: () => null, onChange: (_, node, view) =>
    view.shown(node).isLost ? { message: "two updates overlap", nodes: [node] } : undefined }]`;

test("a pause that only makes two scripted operations overlap is reported as widening a race", async () => {
  const { summary } = await explained(
    readThenWrite,
    `nodes: 1, duration: 1s, faults: [{ at: 50ms, for: 400ms, pause: n1 }],
     workload: { clients: 2, script: [{ at: 100ms, client: c1, write: k1 }, { at: 300ms, client: c2, write: k1 }] }`,
  );
  expect(summary[1]).toContain("if the operations start at the same time, so a fault only widens a race");
});

/** Each node keeps its own values, in memory. */
const forgetful = `model: "kv", boot: () => ({ values: {} }), onRequest: {
  read: ({ values }, request, ctx) => ctx.reply(request, { type: "ok", value: values[request.key] ?? null }),
  write({ values }, request, ctx) { values[request.key] = request.value; ctx.reply(request, { type: "ok" }); } }`;

test.each([
  ["for", "{ at: 2s, for: 500ms, crash: n3 }, { at: 2s, for: 500ms, crash: n1 }"],
  ["heal", "{ at: 2s, crash: n1 }, { at: 2s, crash: n3 }, { at: 2500ms, heal: all }"],
  ["restart", "{ at: 2s, crash: n1 }, { at: 2s, crash: n3 }, { at: 2500ms, restart: [n1, n3] }"],
  ["a restart of all", "{ at: 2s, crash: n1 }, { at: 2s, crash: n3 }, { at: 2500ms, restart: all }"],
])("of two crashes that end by %s, only that of the node with the data is blamed", async (_, faults) => {
  const script = "{ at: 1s, client: c1, to: n1, write: x, value: 1 }, { at: 3s, client: c1, to: n1, read: x }";
  const scenario = `duration: 4s, workload: { script: [${script}] }, faults: [${faults}], expect: { linearizable: true }`;
  const { summary, timeline } = await explained(forgetful, scenario);
  expect(summary[1]).toMatch(/^It traces back to the crash fault on n1 at 2s/);
  expect(timeline[0]!.text).toMatch(/^n1 crashes/);
});
