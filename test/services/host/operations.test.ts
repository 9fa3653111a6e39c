// @module-tag extended
/** A test's `operations` and `leader`, against a store that replicates in the background and has no real election. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { clusterFaults, clusterPlan, type ClusterPlan } from "../../../sim/services/hunt/cluster.ts";
import { accountLines } from "../../../sim/explain/cluster/words.ts";
import { run } from "../../runs.ts";
import { outsiders } from "../../../sim/world/endpoints.ts";
import { Requests } from "../../../viz/overviews/requests.ts";
import { slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const TEST = `const get = async (node, path, signal) => (await fetch("http://" + node + "/" + path, { signal })).json();
  export const operations = {
    read: ({ key, node, signal }) => get(node, "read/" + key, signal),
    write: ({ key, value, node, signal }) => get(node, "write/" + key + "/" + value, signal),
  };
  export const leader = ({ nodes }) => get(nodes.at(-1), "primary");`;

const kv = { run: "store.mjs", count: 3 };
const base = { services: { kv }, test: "kv.mjs", workload: { keys: { count: 2 } }, expect: { linearizable: true } };

const folder = folders()({
  // The primary is the first instance that has answered a ping within 600 ms.
  "store.mjs": `import { createServer } from "node:http";
    const [self, peers, data, heard] = [process.env.HOSTNAME, ["kv-1", "kv-2", "kv-3"], {}, {}];
    const primary = () => peers.find((peer) => peer === self || performance.now() - (heard[peer] ?? 0) < 600);
    const send = async (peer, path) => (await fetch("http://" + peer + "/" + path, { signal: AbortSignal.timeout(300) })).text();
    const ping = (peer) => send(peer, "ping").then(() => (heard[peer] = performance.now()), () => {});
    setInterval(() => peers.filter((peer) => peer < self).forEach(ping), 250);
    createServer(({ url }, response) => {
      const [, action, key, value] = url.split("/");
      if (["read", "write"].includes(action) && primary() !== self)
        return send(primary(), url.slice(1)).then((text) => response.end(text), () => response.destroy());
      if (action === "write" || action === "copy") data[key] = Number(value);
      if (action === "write") for (const peer of peers) if (peer !== self) send(peer, "copy/" + key + "/" + value).catch(() => {});
      response.end(JSON.stringify(action === "primary" ? primary() : (data[key] ?? null)));
    }).listen(80);`,
  "kv.mjs": TEST,
  "local.mjs": TEST.replace('"read/"', '"local/"'),
  "connects.mjs": `await fetch("http://kv-1/ping");\n${TEST}`,
  "checks.mjs": `${TEST}\nexport const check = async () => (await get("kv-3", "local/k1")) !== undefined;`,
  "refuses.mjs": TEST.replace(/write: .*/, `write: ({ fail }) => fail("read-only"),`),
  "stranger.mjs": TEST.replace(/export const leader.*/, `export const leader = () => "n1";`),
  "leaderless.mjs": `let polls = 0;
    export const leader = () => { if (polls++ === 0) throw new Error("starting"); };
    const refuse = () => { throw new Error("no leader"); };
    export const operations = { read: refuse, write: refuse };`,
  "model.mjs": `${TEST}\nexport const model = "sett";`,
  "outcomes.mjs": `export const operations = {
    async write({ key, fail }) {
      if (key === "refused") throw fail("read-only");
      if (key === "throws") throw new Error("reset");
      if (key === "hangs") await new Promise(() => {});
      return new Response();
    },
    cas: () => false,
    read: ({ node }) => node,
  };`,
  "kv.yaml": JSON.stringify({ version: 1, duration: "9s", ...base }),
});
const { simulate, parse, mistakes } = project(folder);
const split = [{ at: "1s", for: "2900ms", isolate: "leader" }];

test("a store is linearizable until its isolated leader is replaced", () => {
  expect(simulate(base).verdicts).toEqual({ linearizable: "pass" });
  const { verdicts, faults, metrics } = simulate({ ...base, faults: split });
  expect([verdicts, faults[0]?.nodes]).toEqual([{ linearizable: "fail" }, ["kv-1"]]);
  // kv-1, then kv-2, and kv-1 again.
  expect(metrics["leader.changes"]).toBe(3);
});

test("final reads find the replica that missed the last writes", () => {
  const converging = { ...base, test: "local.mjs", expect: { converged: true } };
  expect(simulate(converging).verdict).toBe("pass");
  const faults = [{ at: "2s", for: "2200ms", block: { from: "kv-1", to: "kv-2" } }];
  const workload = { ...base.workload, target: "leader", until: "4s" };
  const result = simulate({ ...converging, duration: "8s", faults, workload });
  const [converged] = result.expectations;
  const stale = /kv-2 returned (\d+)/.exec(converged?.detail ?? "")?.[1];
  expect(linesOf(result).join("\n")).toMatch(
    new RegExp(`write k. = ${stale} ⇒ ok\n[^]*→ kv-2: read k. ⇒ returns ${stale}`),
  );
  expect(converged).toMatchObject({
    verdict: "fail",
    detail: expect.stringMatching(/kv-1 and kv-3 returned \d+; kv-2 returned/),
  });
});

const linesOf = ({ services }: ReturnType<typeof simulate>): string[] =>
  accountLines(services!.account!).map((line) => line.replace(/^ +\S+ +/, ""));

test("the account of a stale read has the fault, the leaders, and the instance of each operation", () => {
  const script = [
    { at: "100ms", client: "c1", write: "k1", to: "kv-1" },
    ...[2, 3, 4, 5, 6].map((tenths) => ({ at: `0.${tenths}s`, client: "c1", write: "k2", to: "kv-3" })),
    { at: "2500ms", client: "c1", write: "k1", to: "kv-2" },
    { at: "2700ms", client: "c2", read: "k1", to: "kv-1" },
  ];
  expect(linesOf(simulate({ ...base, faults: split, workload: { clients: 2, script } }))).toEqual([
    "kv-1 is seen to lead",
    "c1 → kv-1 (leader): write k1 = 1 ⇒ ok",
    "kv-1 is isolated from all other nodes, for 2.9s",
    "kv-2 is seen to lead",
    "c1 → kv-2 (leader): write k1 = 7 ⇒ ok",
    "c2 → kv-1 (former leader): read k1 ⇒ returns 1",
  ]);
});

test("an instance that does not answer its final reads makes convergence unknown", () => {
  const faults = [{ at: "4100ms", pause: "kv-2" }];
  expect(simulate({ ...base, duration: "7s", expect: { converged: true }, faults }).verdicts).toEqual({
    converged: "unknown",
  });
});

test("only fail and a false cas are certain failures, and the final reads go to every instance", () => {
  const writes = ["fine", "refused", "throws", "hangs"].map((write) => ({ write }));
  const script = [...writes, { cas: "fine" }, { read: "fine", to: "kv-2" }].map((one, at) => ({
    at: `${1.5 * at}s`,
    client: "c1",
    ...one,
  }));
  const { history } = run(parse({ ...base, test: "outcomes.mjs", duration: "12s", workload: { script } }));
  const ends = history.filter(({ type }) => type !== "invoke");
  expect(ends.slice(0, 6).map(({ type, error, value }) => `${type} ${error ?? value}`)).toEqual([
    "ok 1",
    "fail read-only",
    "info Error: reset",
    "info timeout",
    "fail mismatch",
    "ok kv-2",
  ]);
  const finals = ends.slice(6).filter(({ key }) => key === "fine");
  expect(finals.map(({ value }) => value)).toEqual(["kv-1", "kv-2", "kv-3"]);
});

test("without a leader, the report blames no earlier error, and counts the final reads among the calls", () => {
  const workload = { script: [{ at: "0s", client: "c1", write: "k1" }] };
  const { expectations, warnings } = simulate({ ...base, test: "leaderless.mjs", duration: "6s", workload });
  expect(warnings).toContain("`leader` never returned an instance");
  // One write, and a final read on each of the three instances.
  expect(expectations[0]?.detail).toMatch(/^0 of 4 operations succeeded\. 4 operations threw Error: no leader/);
});

test.each([
  [{ test: "connects.mjs" }, "pass", /./],
  [{ expect: {} }, "unknown", /Nothing checks their history/],
  [{ test: "refuses.mjs" }, "unknown", /No `?write/],
  [{ test: "stranger.mjs" }, "fail", /`leader` returned "n1"/],
])("with %j the verdict is %s", (change, verdict, pattern) => {
  const result = simulate({ ...base, duration: "3s", ...change });
  expect([result.verdict, result.expectations.map(({ detail }) => detail).join()]).toEqual([
    verdict,
    expect.stringMatching(pattern),
  ]);
});

test.each([
  [{ workload: { service: "kw" } }, "did you mean `kv`"],
  [{ services: { kv, other: kv } }, "set `workload.service`"],
  [{ workload: { operations: { cas: 1 } } }, "`cas`"],
  [{ workload: { retry: { attempts: 3 } } }, "`retry` is `true` or `false`"],
  [{ test: "model.mjs" }, "did you mean `set`"],
])("%j is refused", (change, message) => {
  expect(mistakes({ ...base, ...change })).toEqual([expect.stringContaining(message)]);
});

test("the replay lists clients' requests and those of `check`, but neither polls of `leader` nor peer traffic", () => {
  const scenario = parse({ ...base, test: "checks.mjs", faults: split });
  const requests = new Requests({ nodes: scenario.world.nodes, clients: outsiders(scenario.world) });
  run(scenario, { sinks: [requests] });
  const paths = requests.rows().flatMap(({ who, text }) => {
    const path = /^GET \/(\w+)/.exec(text)?.[1];
    return path === undefined ? [] : [`${who.replace(/[-\d]/g, "")} ${path}`];
  });
  expect([...new Set(paths)].sort()).toEqual(["c→kv read", "c→kv write", "finalkv→kv read", "test→kv local"]);
});

test("a hunt's faults are valid, stay in the cluster and in the window, and outlast an election", () => {
  const scenario = { ...base, services: { kv, other: { run: "store.mjs" } }, duration: "30s" };
  const plan = clusterPlan(parse(scenario)) as ClusterPlan;
  const schedules = Array.from({ length: 60 }, (_, seed) => clusterFaults(plan, seed) as Record<string, any>[]);
  // The workload ends at 20 s, and its last fifth has no faults.
  for (const faults of schedules)
    for (const { start, lasts } of parse({ ...scenario, faults }).world.faults)
      expect(start.type === "at" ? start.at[1] + (lasts?.[1] ?? 0) : start.between?.[1]).toBeLessThanOrEqual(16e9);
  const all = schedules.flat();
  const longOnes = all.filter((fault) => /^([3-9]|\d\d)(\.\d+)?s$/.test(fault.for));
  expect(["isolate", "pause"].filter((kind) => longOnes.some((fault) => fault[kind] === "leader"))).toHaveLength(2);
  expect(all.some(({ crash }) => Array.isArray(crash) && crash.length === 3)).toBe(true);
  expect(["partition", "diskStall"].filter((kind) => all.some((fault) => kind in fault))).toHaveLength(2);
  expect(all.filter(({ crash, kill }) => [crash, kill].flat().some((one) => one === "all" || one === "other"))).toEqual(
    [],
  );
});

test("a hunt finds the split brain, and shrinks it to a script", { ...slow, timeout: 600_000 }, async () => {
  const { stdout } = await splitbrain(["hunt", "kv.yaml", "--workers", "1", "--out", "found", "--json"], {
    cwd: folder,
  });
  expect(JSON.parse(stdout).failures).toMatchObject([{ name: "linearizable", reproduced: true }]);
  const file = readdirSync(join(folder, "found")).find((name) => name.endsWith(".failure.yaml")) as string;
  expect(readFileSync(join(folder, "found", file), "utf8")).toMatch(/write: k\d, to: kv-\d/);
});
