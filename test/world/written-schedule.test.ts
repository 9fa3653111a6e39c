/** Schedules as people write them. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { failureStory } from "../../sim/diagnose/failure/find.ts";
import { loadText } from "../../sim/app/load/loaded.ts";
import { run } from "../../sim/index.ts";
import { run as runScenario } from "../runs.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { textsOf } from "../readme/pages.ts";

const [FIGURE_8 = ""] = textsOf("scenarios/manual/protocols/schedules.md", "yaml");

/** The first step is on line 5. */
const raft = (...steps: string[]): string =>
  `version: 2\nprotocol: raft\nexpect: { invariants: true }\nschedule:\n${steps.map((step) => `  - { ${step} }\n`).join("")}`;
const STAND = "timer: election, node: n1";
const ELECT = [STAND, "stabilize: all"];

function expectFollowed(text: string): void {
  const { verdict, warnings = [], expectations } = run(text);
  expect({ verdict, warnings }, JSON.stringify(expectations)).toEqual({ verdict: "pass", warnings: [] });
}

test("Raft survives the guide's Figure 8, and loses a committed entry if it counts replicas", () => {
  expectFollowed(FIGURE_8);
  const { violations } = run(FIGURE_8.replace("maxEntries: 1", "maxEntries: 1, mutant: commit-old-term"));
  expect(violations.map(({ invariant }) => invariant)).toContain("leader completeness");
});

test.each<[string, string[]]>([
  [
    "stabilize leaves other nodes alone",
    [STAND, "stabilize: [n1, n2]", "assert: n1, state: { role: leader }", "assert: n3, state: { term: 0 }"],
  ],
  [
    "where skips an older message",
    [STAND, STAND, "deliver: RequestVote, from: n1, to: n2, where: { term: 2 }", "assert: n2, state: { term: 2 }"],
  ],
  [
    "stabilize delivers only the messages that match where",
    [STAND, STAND, "stabilize: all, where: { term: 1 }", "assert: [n2, n3], state: { term: 1, votedFor: n1 }"],
  ],
  [
    "drop loses only what matches",
    [
      STAND,
      "sync: n1",
      "drop: all, to: n3",
      "stabilize: all, only: RequestVote",
      "assert: n2, state: { votedFor: n1 }",
      "assert: n3, state: { votedFor: null }",
    ],
  ],
  [
    "a restarted node has only its durable state",
    [...ELECT, "down: n1", "restart: n1", "assert: n1, state: { role: follower, log.length: 1 }"],
  ],
  [
    "a command takes effect",
    [
      ...ELECT,
      "command: reconfigure, value: { remove: n3 }, to: n1",
      "stabilize: all",
      "assert: [n1, n2], state: { voters: [n1, n2] }",
    ],
  ],
  [
    "a listed client excludes the others",
    [
      ...ELECT,
      "invoke: write, client: c1, key: x, value: 1, to: n1",
      "invoke: write, client: c2, key: y, value: 2, to: n1",
      "stabilize: [n1, n2, c2]",
      "assert: n1, state: { kv.x: null, kv.y.value: 2 }",
    ],
  ],
])("%s", (_, steps) => expectFollowed(raft(...steps)));

test.each([
  ["role: follower", "n1's role is leader, expected follower"],
  ["log: []", "n1's log has length 1, expected 0"],
  ["log: [{ term: 2 }]", "n1's log.0.term is 1, expected 2"],
  ["rol: null", "n1 has no rol"],
])("the assertion { %s } fails the run, and is explained up to its step", (state, reason) => {
  const text = raft(...ELECT, `assert: n1, state: { ${state} }`, "crash: n1");
  const { result, story } = runScenario(loadText({ text, file: "s.yaml", protocols }), { story: failureStory });
  expect(result.verdict).toBe("fail");
  expect(story!.steps.at(-1)!.text).toContain(`step 3 (line 7) failed: ${reason}`);
  expect(story!.steps.map(({ handler }) => handler)).toContain("onMessage.RequestVoteReply");
  expect(story!.steps.filter(({ timeNs }) => timeNs > 3e6)).toEqual([]);
});

test.each([
  ["deliver: AppendEntries, from: n1, to: n2", /line 6, .*In flight: RequestVote from n1 to n2 term 1/],
  ["timer: heartbeat, node: n1", /Timers set on n1: election/],
  ["stabilize: [n2, n3]", /In flight: nothing. A sync is in progress on n1/],
  ["restart: n2", /n2 is already running/],
  ["retry: c1, to: n1", /c1 has no pending request/],
])("the impossible step { %s } says why", (step, reason) => {
  const { verdict, warnings, remarks } = run(raft(STAND, step));
  expect([verdict, warnings]).toEqual(["unknown", [expect.stringMatching(reason)]]);
  expect(remarks).toContainEqual(
    expect.objectContaining({ severity: "reservation", figures: { skipped: 1, steps: 2 } }),
  );
});

test.each([
  ["all", "pass"],
  ["[n1, n2]", "fail"],
])("a write that is delivered among %s makes converged %s", (among, verdict) => {
  const stabilize = `stabilize: ${among}`;
  const text = raft(
    ...ELECT,
    "invoke: write, client: c1, key: x, value: 1, to: n1",
    stabilize,
    "timer: heartbeat, node: n1",
    stabilize,
  );
  expect(run(text.replace("invariants: true", "converged: { within: 1s }")).verdict).toBe(verdict);
});

test("stabilize ends if the nodes never become quiet", () => {
  const protocol = {
    name: "echo",
    boot: () => ({}),
    onStart: (_: object, ctx: any) => ctx.send("n1", { type: "Ping" }),
    onMessage: { Ping: (_: object, message: object, from: string, ctx: any) => ctx.send(from, message) },
    onRequest: {},
  };
  expect(run({ version: 1, protocol, schedule: [{ stabilize: "all" }] }).warnings).toContainEqual(
    expect.stringContaining("stopped after 1,000"),
  );
});

test.each([
  ["stabilize: [n1, n9]", "no node or client `n9`"],
  ["stabilize: all, only: RequestVot", "no message `RequestVot`"],
  ["stabilize: all, only: Ballot", /messages: .*RequestVote/],
  ["timer: campaign, node: n1", /timers: .*election/],
  ["command: shrink, to: n1", /commands: .*removeMember/],
  ["command: transfr, value: n2, to: n1", "no command `transfr`"],
  ["command: transfer, to: n1", "needs a `value`"],
  ["command: transfer, value: n9, to: n1", "`n9`"],
  ["assert: n1, state: {}", "must be a map"],
  ["assert: n1", "needs `state`"],
])("{ %s } is refused", (step, message) => expect(() => run(raft(step))).toThrow(message));

test("a client beyond the stated number is refused", () => {
  const schedule = [{ invoke: "read", client: "c4", to: "n1" }];
  expect(() => run({ version: 1, protocol: "raft", workload: { clients: 3 }, schedule })).toThrow("clients: 4");
});

test("a pin gets a note only if it matches nothing", () => {
  const notesFor = (node: string) =>
    (
      run({
        version: 1,
        protocol: "raft",
        duration: "200ms",
        faults: [{ at: "10ms", fireTimer: { nodes: "n1", timer: "election" } }],
        timing: [{ at: "0s", for: "100ms", node, message: "RequestVote", to: "n3", lost: true }],
      }).remarks ?? []
    ).filter(({ kind }) => kind === "timing.unused").length;
  expect(["n1", "n2"].map(notesFor)).toEqual([0, 1]);
});

test("the debug log has the calls of a passing run, under its filters", async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), raft(...ELECT, "sync: n2", "crash: n2"));
  const { stdout } = await splitbrain(
    ["logs", "s.yaml", "--level", "debug", "--node", "n2,simulator", "--until", "3ms"],
    { cwd },
  );
  expect(stdout).toMatch(
    /step 2, line 6[^]*n2 receives RequestVote \{term: 1[^]*· votedFor: null → n1[^]*not possible: n2 has no sync/,
  );
  expect(stdout).not.toMatch(/n3 receives|restarts/);
});

test("a note names the clock of a timer's own node, if advancing all would elect another", () => {
  const campaign = (node: string) => [{ timer: "election", node }, { stabilize: "all" }];
  const schedule = [
    ...campaign("n1"),
    { down: "n1" },
    ...campaign("n2"),
    ...campaign("n3"),
    { assert: "n3", state: { role: "leader" } },
  ];
  expect(JSON.stringify(run({ version: 1, protocol: "etcd", schedule }).remarks)).toContain("advance: 4s, node:");
  const advised = schedule.flatMap((step: any) => (step.timer ? [{ advance: "4s", node: step.node }, step] : step));
  expect(run({ version: 1, protocol: "etcd", schedule: advised, expect: { invariants: true } }).verdict).toBe("pass");
});
