// @module-tag extended
import { describe, expect, it } from "vitest";
import type { MutateResult } from "../../sim/app/mutate/result.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "./cli.ts";
import { folderWith } from "./hunting.ts";

const register = `import { defineProtocol } from "splitbrain";
import { isValid } from "./lib/valid.ts";
export default defineProtocol({
  name: "register",
  boot: () => ({ value: null, writes: [] }),
  durable: ["value"],
  onMessage: { Unused: (state, message, from, ctx) => { ctx.persist(); } },
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.value }),
    write(state, request, ctx) {
      state.value = request.value;
      state.writes = [request.operation];
      let isWaiting = isValid(request);
      while (isWaiting) isWaiting = null;
      ctx.persist();
      ctx.reply(request, { type: "ok" });
    },
  },
  model: "register",
  invariants: [{
    name: "the check is not mutated",
    summary: "",
    begin: () => null,
    onReply: (_, node, request) => (isValid(request) ? undefined : { nodes: [node], message: "invalid" }),
  }],
});
`;

const scenario = `version: 1
protocol: ./register.ts
nodes: 1
duration: 3s
workload: { clients: 1, rate: 10/s, keys: { count: 1 }, operations: { read: 80, write: 20 } }
faults: [{ every: 400ms, for: 20ms, crash: n1 }]
expect: { linearizable: true }
`;

const files = {
  "register.ts": `\uFEFF${register.replaceAll("\n", "\r\n")}`,
  "lib/valid.ts": "export const isValid = ({ attempt }: { attempt: number }) => attempt > -5;",
  "register.yaml": scenario,
};

const mutate = (args: string, given = files) =>
  splitbrain(["mutate", ...args.split(" "), "--workers", "1"], { cwd: folderWith(given) });

describe("splitbrain mutate", () => {
  it("separates caught mutants, unnoticed ones and code that never ran", async () => {
    const { code, stdout } = await mutate("register.yaml --runs 3 --json");
    const { mutants, score, interval } = JSON.parse(stdout) as MutateResult;
    const own = mutants.filter(({ file }) => file === "register.ts");
    expect(own.map(({ line, original, status, caught }) => [line, original, caught?.by ?? status])).toEqual([
      [6, '"value"', "linearizable"],
      [7, "ctx.persist()", "not-executed"],
      [11, "state.value = request.value", "linearizable"],
      [12, "state.writes = [request.operation]", "survived"],
      [14, "isWaiting", "survived"],
      [14, "isWaiting = null", expect.any(String)],
      [15, "ctx.persist()", "linearizable"],
      [16, 'ctx.reply(request, { type: "ok" })', expect.any(String)],
    ]);
    expect(own[5]?.caught?.message).toContain("endless loop");
    // The invariant shares this helper, and keeps the original.
    expect(new Set(mutants.filter(({ file }) => file === "lib/valid.ts").map(({ status }) => status))).toEqual(
      new Set(["survived"]),
    );
    expect([code, score, interval]).toEqual([
      0,
      mutants.filter(({ caught }) => caught).length / mutants.length,
      undefined,
    ]);
  });

  it("reports survivors by file and line, and fails below --min-score", async () => {
    const { code, stdout } = await mutate("register.yaml --runs 2 --file register.ts:7-12 --min-score 50%");
    expect(stdout).toMatch(/Executed, and nothing noticed \(1\)[^]*register\.ts:12:7 +0\/2 +drop state\.writes = /);
    expect(stdout).toMatch(/Never executed \(1\)[^]*register\.ts:7:\d+ +drop ctx\.persist\(\)/);
    expect(stdout).toContain("Caught 1 of 3 mutants (33%)\nFAIL: the score is below 50%");
    expect(code).toBe(1);
  });

  it("hunts nothing in runs that the original fails", async () => {
    const broken = { ...files, "register.ts": register.replace("value: state.value", "value: -1") };
    const { code, stdout } = await mutate("register.yaml --runs 2", broken);
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(/the original protocol failed 2 of 2 runs[^]*no mutant was hunted/),
    ]);
  });

  it("finds the source of a bundled protocol, and takes samples that do not overlap", slow, async () => {
    const listed = async (sample: string): Promise<string[]> => {
      const { stdout } = await mutate(`abd/quorums --list --json --sample ${sample}`);
      return (JSON.parse(stdout) as MutateResult).mutants.map((mutant) => JSON.stringify(mutant));
    };
    const [first, second, both] = [await listed("5"), await listed("6..10"), await listed("10")];
    expect([...first, ...second].sort()).toEqual(both.sort());
    expect(both.map((mutant) => JSON.parse(mutant).file)).toEqual(Array(10).fill("index.ts"));
  });

  it.each([
    ["--file registr.ts", /no mutants in 'registr\.ts'.*register\.ts/],
    ["--file register.ts:1-3", /no mutants in register\.ts:1-3/],
    ["--sample 9..3", /--sample takes a number of mutants/],
    ["--sample 900..999", /--sample starts at mutant 900/],
    ["--min-score 0.9", /--min-score takes a percentage/],
  ])("refuses %s", async (flags, message) => {
    const { code, stderr } = await mutate(`register.yaml ${flags}`);
    expect([code, stderr]).toEqual([2, expect.stringMatching(message)]);
  });
});
