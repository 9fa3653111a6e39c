/** A hunt goes on from the situation that a scenario describes. */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import type { HuntResult } from "../../../sim/app/hunt/result.ts";
import { slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";

/** One node grants a lease for 100 ms. Its timer ends the lease, and `EARLY` makes that timer too short. */
const LEASE = `
import { defineProtocol, ms } from "splitbrain";
const EARLY = true;
export default defineProtocol({
  name: "lease",
  boot: () => ({ until: null, endedAt: null }),
  onStart: (_state, ctx) => ctx.setTimer("grant", ms(10)),
  onMessage: {},
  onRequest: {},
  onTimer: {
    grant(state, ctx) {
      state.until = ctx.now + ms(100);
      ctx.setTimer("end", ms(EARLY ? 99 : 100));
    },
    end(state, ctx) {
      state.endedAt = ctx.now;
    },
  },
  swarm: { without: WITHOUT },
  invariants: [{
    name: "no early end",
    summary: "A lease lasts for its whole length.",
    onChange(_memory, node, view) {
      const { until, endedAt } = view.shown(node);
      return endedAt !== null && endedAt < until ? { message: "it ended early", nodes: [node] } : undefined;
    },
  }],
});`;
const GRANTED = "version: 2\nprotocol: ./lease.ts\nnodes: 1\nschedule: [{ timer: grant, node: n1 }]\n";

function projectWith(files: Record<string, string>): string {
  const cwd = emptyFolder();
  mkdirSync(join(cwd, "node_modules"));
  symlinkSync(resolve("."), join(cwd, "node_modules/splitbrain"));
  for (const [name, text] of Object.entries({ "package.json": '{ "type": "module" }', ...files })) {
    writeFileSync(join(cwd, name), text);
  }
  return cwd;
}

const leaseWithout = (...features: string[]): string => LEASE.replace("WITHOUT", JSON.stringify(features));

async function hunt(cwd: string, file: string, runs: number): Promise<HuntResult> {
  const { stdout } = await splitbrain(["hunt", file, "--runs", `${runs}`, "--workers", "1", "--json"], { cwd });
  return JSON.parse(stdout);
}

test("a failure has the written steps, and then only the steps that it needs", async () => {
  const cwd = projectWith({ "lease.ts": leaseWithout(), "granted.yaml": GRANTED });
  const { failures } = await hunt(cwd, "granted.yaml", 2);
  const file = failures[0]!.scenario!;

  expect(parse(readFileSync(join(cwd, file), "utf8")).schedule.slice(-3)).toEqual([
    { timer: "grant", node: "n1" },
    { advance: "99ms" },
    { timer: "end", node: "n1" },
  ]);
  expect((await splitbrain(["run", file, "--no-trace"], { cwd })).code).toBe(1);
}, 60_000);

test("no walk fires a timer early, so a lease of the right length passes", slow, async () => {
  const cwd = projectWith({
    "lease.ts": leaseWithout().replace("EARLY = true", "EARLY = false"),
    "granted.yaml": GRANTED,
  });
  expect((await hunt(cwd, "granted.yaml", 2)).verdict).toBe("pass");
});

test("a protocol that assumes prompt messages is refused, with the reason", async () => {
  const cwd = projectWith({ "lease.ts": leaseWithout("slow"), "granted.yaml": GRANTED });
  const { code, stderr } = await splitbrain(["hunt", "granted.yaml", "--workers", "1"], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringContaining("excludes the fault `slow`")]);
});

/** Each node keeps its own copy. It forgets a write of the key `rare` in a crash, and no generated workload has that key. */
const STORE = `
import { defineProtocol } from "splitbrain";
export default defineProtocol({
  name: "store",
  model: "kv",
  boot: () => ({ values: {} }),
  durable: ["values"],
  onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }),
    write(state, request, ctx) {
      state.values[request.key] = request.value;
      if (request.key !== "rare") ctx.persist();
      ctx.reply(request, { type: "ok" });
    },
  },
  swarm: { without: ["retries", "hedging", "duplicate"] },
});`;
const WRITTEN = `version: 2
protocol: ./store.ts
nodes: 1
workload: { retry: false, script: [{ at: 1s, client: c1, write: rare }] }
expect: { linearizable: true }
`;

test("aimed walks go on after a script, whose own runs have no read that could fail", slow, async () => {
  const cwd = projectWith({ "store.ts": STORE, "written.yaml": WRITTEN });
  const { failures } = await hunt(cwd, "written.yaml", 20);
  const file = failures[0]!.scenario!;

  const { workload } = parse(readFileSync(join(cwd, file), "utf8"));
  expect(workload.script.map(({ write, read }: Record<string, string>) => [write, read])).toEqual([
    ["rare", undefined],
    [undefined, "rare"],
  ]);
  expect((await splitbrain(["run", file, "--no-trace"], { cwd })).code).toBe(1);

  writeFileSync(join(cwd, "store.ts"), STORE.replace('if (request.key !== "rare") ', ""));
  expect((await hunt(cwd, "written.yaml", 10)).verdict).toBe("pass");
});
