// @module-tag extended
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { PathStep } from "../../../sim/app/explain/path.ts";
import type { PostMortem } from "../../../sim/app/explain/postmortem.ts";
import { slow } from "../../cases.ts";
import { emptyFolder, root, splitbrain } from "../cli.ts";

async function explained(files: Record<string, string>, ...args: string[]): Promise<PostMortem> {
  const cwd = emptyFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const { stdout, stderr } = await splitbrain(["explain", ...args, "--json"], { cwd });
  expect(stdout, stderr).not.toBe("");
  return JSON.parse(stdout) as PostMortem;
}

const bundledLine = ({ file = "", line = 0 }: PathStep): string =>
  readFileSync(join(root, file), "utf8").split("\n")[line - 1] ?? "";

/** A counter on one node that does not deduplicate retries. */
const tally = `import { defineProtocol, type Request } from "splitbrain";

interface State {
  counts: Record<string, number>;
  seen: number[];
}

function add(state: State, { key }: Request): void {
  state.counts[key] = (state.counts[key] ?? 0) + 1;
}

export default defineProtocol<State, never, never, { dedupe: boolean }>({
  name: "tally",
  model: "counter",
  options: { dedupe: { type: "boolean", default: false } },
  boot: () => ({ counts: {}, seen: [] }),
  onMessage: {},
  onRequest: {
    increment(state, request, ctx) {
      if (!ctx.options.dedupe || !state.seen.includes(request.operation)) add(state, request);
      state.seen.push(request.operation);
      ctx.reply(request, { type: "ok" });
    },
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.counts[request.key] ?? 0 }),
  },
});
`;
const lineOf = (text: string, part: string): number => text.split("\n").findIndex((line) => line.includes(part)) + 1;

const retried = `version: 1
protocol: ./tally.ts
nodes: 1
duration: 2s
workload:
  clients: 1
  script: [{ at: 100ms, client: c1, increment: k1 }, { at: 1500ms, client: c1, read: k1 }]
faults: [{ at: 50ms, for: 100ms, block: { from: n1, to: c1 } }]
expect: { linearizable: true }
`;

describe("the causal path", () => {
  it(
    "of a stale read has the new leader's election, the write it missed, and the line that replied",
    slow,
    async () => {
      const short = ["--set=duration=6s", "--set=workload.until=5s", "--set=workload.rate=25/s"];
      const { path, trouble } = await explained({}, "raft/stale-reads", ...short, "--runs", "0");
      const [, stale, missed] = /returned (\d+) .* write of (\d+)/.exec(trouble?.message ?? "") ?? [];
      const find = (text: RegExp): PathStep => path.find((step) => text.test(step.text)) as PathStep;
      const steps = [
        /isolated/,
        /election\.won \{term: 2/,
        new RegExp(`= ${missed} with ok`),
        new RegExp(`with ok: ${stale}\\b`),
      ].map(find);
      expect(steps.map(({ event }) => event)).toEqual(steps.map(({ event }) => event).sort((a, b) => a - b));
      expect(steps[1]).toMatchObject({ handler: "onMessage.RequestVoteReply" });
      expect(steps[3]).toMatchObject({ handler: "onRequest.read", file: "protocols/raft/mutants.ts" });
      expect(bundledLine(steps[3] as PathStep)).toContain("ctx.reply(");
    },
  );

  it("of a retry that was applied twice has both applications, with lines of the user's TypeScript module", async () => {
    const { path } = await explained({ "tally.ts": tally, "s.yaml": retried }, "s.yaml", "--runs", "0");
    const stack = [lineOf(tally, "add(state, request)"), lineOf(tally, "?? 0) + 1")].map((line) => ({
      file: "tally.ts",
      line,
    }));
    expect(path.filter(({ text }) => text.includes("counts[k1]:"))).toMatchObject([
      {
        text: expect.stringMatching(/none → 1.* with ok \(dropped: partition\)/),
        handler: "onRequest.increment",
        stack,
      },
      { text: expect.stringMatching(/attempt 2.*counts\[k1\]: 1 → 2/), ...stack[1] },
    ]);
    expect(path.map(({ text }) => text)).toContain("c1 retries it, and n1 acknowledges it a second time");
  });

  it("of a violated invariant has the earlier event that the invariant remembered", async () => {
    const { path, trouble } = await explained({}, "raft/forgotten-votes", "--runs", "0");
    const [, voter, ...candidates] = /^(\w+)'s vote counts for both (\w+) and (\w+)/.exec(trouble?.message ?? "") ?? [];
    expect(candidates).toHaveLength(2);
    for (const candidate of candidates) {
      const counted = path.find(({ text }) =>
        new RegExp(`^${candidate} receives RequestVoteReply .* from ${voter}`).test(text),
      );
      expect(counted?.text).toMatch(new RegExp(`votes: [^;]* → [^;]*${voter}`));
    }
  });
});

describe("a remedy", () => {
  it("is confirmed on 20 seeds, and only then gives a suspect", async () => {
    const files = { "tally.ts": tally, "s.yaml": retried };
    const dedupe = ({ remedies }: PostMortem) => remedies.find(({ what }) => what === "with dedupe=true");
    const confirmed = await explained(files, "s.yaml");
    expect(dedupe(confirmed)).toMatchObject({
      outcome: "gone",
      seeds: 20,
      failingSeeds: 20,
      detail: expect.stringContaining("20 seeds"),
    });
    expect(confirmed.suspect?.text).toContain(
      "Here it leaves counts[k1] = 2; with dedupe=true, it leaves counts[k1] = 1.",
    );
    // Two changes with the run's seed, then two more seeds for both and for the unchanged scenario.
    const unconfirmed = await explained(files, "s.yaml", "--runs", "8");
    expect(dedupe(unconfirmed)).toMatchObject({ outcome: "unconfirmed", seeds: 3 });
    expect(unconfirmed.suspect).toBeUndefined();
  });

  /** Fails when its coin shows 0. The option `shift` only uses up one random number. */
  const coin = (sides: number): string => `export default {
    name: "coin",
    options: { shift: { type: "boolean", default: false } },
    boot(ctx) {
      if (ctx.options.shift) ctx.pick([0]);
      return { side: ctx.pick(Array.from({ length: ${sides} }, (_, side) => side)) };
    },
    onMessage: {},
    onRequest: {},
    invariants: [{ name: "not zero", summary: "Never 0.", begin: () => null, onChange: (_, node, view) => view.shown(node).side === 0 ? { message: "it shows 0", nodes: [node] } : undefined }],
  };`;

  it("that only changes the random choices never prevents a failure", async () => {
    const files = { "coin.mjs": coin(3), "s.yaml": "{ version: 1, protocol: ./coin.mjs, nodes: 1, duration: 1s }" };
    const details: string[] = [];
    for (let seed = 1; seed <= 12; seed += 1) {
      const { remedies } = await explained(files, "s.yaml", "--seed", String(seed));
      expect(remedies.filter(({ outcome }) => outcome === "gone")).toEqual([]);
      details.push(...remedies.map(({ detail }) => detail));
    }
    expect(details).toContainEqual(expect.stringMatching(/^not zero holds with this run's seed, but with seed \d+, /));
  });
});

describe("detection", () => {
  it("is not an election that would have happened without the fault", async () => {
    const scenario = (fault: string): string =>
      `{ version: 1, protocol: raft, nodes: 3, duration: 2s, workload: { rate: 20/s }, faults: [${fault}] }`;
    const phases = async (fault: string): Promise<string[]> =>
      (await explained({ "s.yaml": scenario(fault) }, "s.yaml", "--runs", "0")).timeline.map(({ phase }) => phase);
    // The first election follows the start of the run, whatever the network does.
    expect(await phases("{ at: 1ms, for: 1s, slow: { nodes: all, by: 1ms } }")).not.toContain("detection");
    expect(await phases("{ at: 1s, for: 800ms, crash: leader }")).toEqual(
      expect.arrayContaining(["detection", "reaction"]),
    );
  });
});
