/** A protocol's contract, through the commands that a user runs. The protocols are right or wrong by construction. */
import { expect, test } from "vitest";
import { protocols, run, type AnyProtocol } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";

/** One node whose register is never saved, so it is linearizable until it crashes. */
const MEMORY = `{
  name: "memory",
  model: "kv",
  boot: () => ({ cells: {} }),
  onMessage: {},
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: state.cells[request.key] ?? null }),
    write(state, request, ctx) {
      state.cells[request.key] = request.value;
      ctx.reply(request, { type: "ok" });
    },
  },
}`;
const memory: AnyProtocol = new Function(`return ${MEMORY}`)();

const forgetting = {
  nodes: 1,
  duration: "4s",
  workload: {
    clients: 1,
    retry: false,
    script: [
      { at: "1s", client: "c1", write: "x", value: 7 },
      { at: "3s", client: "c1", read: "x" },
    ],
  },
  faults: [{ at: "2s", for: "100ms", crash: "n1" }],
};

const runWith = (fields: object, scenario: object = forgetting) =>
  run({ ...scenario, protocol: { ...memory, ...fields } } as never);

async function hunt(fields: string, args: string[], files = {}) {
  const cwd = folderWith({ "memory.mjs": `export default { ...${MEMORY}, ${fields} };`, ...files });
  const { stdout, stderr, code } = await splitbrain(["hunt", ...args, "--workers", "1"], { cwd });
  return { code, text: (stdout + stderr).replace(/\s+/g, " ") };
}

test("`unless` is called only after a violation, and its reason is in the verdict", () => {
  let calls = 0;
  const unless = ({ uses }: any) => ((calls += 1), uses("crash") && "it has no disk");
  const promises = { linearizable: { unless }, "operations.ok": ">= 1" };

  expect(runWith({ promises }, { ...forgetting, faults: [] }).verdict).toBe("pass");
  expect(calls).toBe(0);

  const excused = runWith({ promises });
  expect(excused.verdict).toBe("pass");
  expect(excused.remarks).toContainEqual(
    expect.objectContaining({ severity: "reservation", text: expect.stringContaining("it has no disk") }),
  );
  expect(runWith({ promises: { linearizable: { unless: () => false } } }).verdict).toBe("fail");
});

test("a check that the scenario states is not excused, unless it has `ifApplies`", () => {
  const promises = { linearizable: { unless: () => "no disk" }, "writes.lost": { limit: "== 0", unless: () => "no" } };
  const verdictWith = (checks: object) => runWith({ promises }, { ...forgetting, expect: checks }).verdict;
  expect(verdictWith({ linearizable: true })).toBe("fail");
  expect(verdictWith({ "writes.lost": "== 0" })).toBe("fail");
  expect(verdictWith({ linearizable: "ifApplies", "writes.lost": "== 0 ifApplies" })).toBe("pass");
});

test("`unless` sees the largest clock error, also after the clock was reset", () => {
  const errorsNs: number[] = [];
  const promises = { linearizable: { unless: (record: any) => void errorsNs.push(record.clockErrorNs) } };
  const skew = { at: "500ms", for: "100ms", skew: { nodes: "n1", by: "-70ms" } };
  runWith({ promises }, { ...forgetting, faults: [skew, ...forgetting.faults] });
  expect(errorsNs[0]).toBe(70_000_000);
});

test("`promisesWith` gets the nodes and the features of a written scenario", () => {
  const promisesWith = (_: unknown, { nodes, uses }: any) => ({ linearizable: nodes.length === 1 && !uses("pause") });
  const paused = { ...forgetting, faults: [...forgetting.faults, { at: "100ms", for: "1ms", pause: "n1" }] };
  expect(runWith({ promisesWith }).verdict).toBe("fail");
  expect(runWith({ promisesWith }, paused).expectations.map(({ name }) => name)).not.toContain("linearizable");
});

test("a written scenario exceeds an assumption if it says so, and the report names it", () => {
  const swarm = { without: ["crash", "retries"], assumes: { outage: "50ms" } };
  const workload = { ...forgetting.workload, retry: true };
  const { verdict, remarks = [] } = runWith({ promises: { linearizable: true }, swarm }, { ...forgetting, workload });
  expect(verdict).toBe("fail");
  expect(remarks.map(({ text }) => text)).toEqual(
    expect.arrayContaining([
      expect.stringContaining("`crash`, which memory does not claim to survive"),
      expect.stringContaining("`retries`, which memory does not claim to survive"),
      expect.stringMatching(/an outage of 100 ?ms, and the protocol assumes at most 50 ?ms/),
    ]),
  );
});

test.each([
  ["swarm.guarantees", { swarm: { guarantees: () => ({}) } }, "promisesWith"],
  ["swarm.exemptions", { swarm: { exemptions: [] } }, "unless"],
  ["swarm.tolerates.down", { swarm: { tolerates: () => ({ down: 0 }) } }, "staysLive"],
  ["convergesWithin", { convergesWithin: () => 1 }, "within"],
])("%s is an error that shows what to write", (name, fields, replacement) => {
  expect(() => runWith(fields)).toThrow(new RegExp(`${name}. was removed[^]*${replacement}`));
});

test("a misspelt guarantee of `promisesWith` is an error", () => {
  const fields = { promises: { progress: true }, promisesWith: () => ({ linearisible: true }) };
  expect(() => runWith(fields)).toThrow(/promisesWith[^]*linearisible/);
});

test.each([
  [{ promisesWith: (_: unknown, { uses }: any) => ({ linearizable: !uses("skwe") }) }, /`skwe`.*skew/],
  [{ promises: { linearizable: { unless: ({ uses }: any) => uses("crahs") && "no disk" } } }, /`crahs`.*crash/],
  [{ swarm: { without: ["retrys"] } }, /`retrys`.*retries/],
  [{ promises: { linearizable: { unles: () => false } } }, /`linearizable`.*`unles`.*unless/],
])("a misspelt name in a contract is an error (%#)", (fields, message) => {
  expect(() => runWith(fields)).toThrow(message);
});

test("a run of Raft checks that its followers apply the log", slow, () => {
  const { raft } = protocols;
  const frozen = { ...raft, replicated: (state: any) => (state.role === "leader" ? raft.replicated!(state) : {}) };
  const checks = [raft, frozen].map((protocol) => run({ protocol, duration: "3s" } as never).expectations);
  expect(checks.map((results) => results.find(({ name }) => name === "converged")?.verdict)).toEqual(["pass", "fail"]);
});

test("Raft's replicas must converge after a removal", () => {
  const faults = [{ at: "1s", for: "1s", reconfigure: { remove: ["n3"] } }];
  const { expectations } = run({ protocol: "raft", nodes: 3, duration: "6s", faults });
  expect(expectations).toContainEqual(expect.objectContaining({ name: "converged", verdict: "pass" }));
});

test("a scenario's hunt adds no fault that the protocol excludes", slow, async () => {
  const files = { "s.yaml": "protocol: ./memory.mjs\nnodes: 1\nduration: 3s\nworkload: { retry: false }\n" };
  const excluding = (without: string) => `promises: { linearizable: true }, swarm: { without: [${without}] }`;
  const args = ["s.yaml", "--runs", "10"];
  expect((await hunt(excluding('"duplicate"'), args, files)).code).toBe(1);
  expect((await hunt(excluding('"crash", "restart", "duplicate"'), args, files)).code).toBe(0);
});

test("a hunt that has nothing to check is unknown", async () => {
  const { code, text } = await hunt("", ["./memory.mjs", "--runs", "3"]);
  expect([code, text]).toEqual([3, expect.stringContaining("Declare `promises` or `invariants`")]);
});

test("a hunt is unknown if no run decided a safety guarantee, unless the user turned it off", slow, async () => {
  const fields = 'promises: { serializable: true, progress: true }, swarm: { nodes: [1], without: ["crash"] }';
  const args = ["./memory.mjs", "--runs", "3"];
  const { code, text } = await hunt(fields, args);
  expect([code, text]).toEqual([3, expect.stringContaining("decided `serializable`")]);

  const off = fields.replace("promises:", "promisesWith: () => ({ serializable: false }), promises:");
  expect((await hunt(off, args)).code).toBe(0);
});

test("`describe` prints the conditions of each guarantee, and the assumptions", async () => {
  const cwd = folderWith({
    "memory.mjs": `export default { ...${MEMORY},
      options: { grace: { type: "duration", default: 90e9, weakens: true, retention: true } },
      promises: { progress: { within: "2s" } },
      promisesWith: (_, { uses }) => ({ linearizable: !uses("crash") }),
      staysLive: ({ available }) => available.includes("n1"),
      swarm: { without: ["retries"], assumes: { clockError: "20ms" } },
    };`,
  });
  const text = (await splitbrain(["describe", "./memory.mjs"], { cwd })).stdout.replace(/\s+/g, " ");
  expect(text).toContain("progress: { within: 2s } with up to 2 of 3 nodes down, but never n1");
  expect(text).toContain("linearizable: true not with crash");
  expect(text).toMatch(/no retries, diskLoss; clock errors of at most 20ms; outages .* below `grace`/);
});
