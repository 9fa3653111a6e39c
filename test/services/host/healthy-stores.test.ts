/** A correct store raises no false alarm, and a client's diagnostics hide no bug. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { outcomeOfReply } from "../../../sim/services/host/client/replies.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const folder = folders()({
  // Only the first instance serves. With RESIGNS, it does so only in its first boot.
  // With DROPS, it ignores so many reads of each key.
  "store.mjs": `import { existsSync, writeFileSync } from "node:fs";
    import { createServer } from "node:http";
    const { RESIGNS, DROPS = 0, HOSTNAME, SPLITBRAIN_INDEX, SPLITBRAIN_OTHERS } = process.env;
    const leads = SPLITBRAIN_INDEX === "1" && !(RESIGNS && existsSync("booted"));
    writeFileSync("booted", "");
    console.log(HOSTNAME, "knows", SPLITBRAIN_OTHERS);
    const data = {};
    const reads = {};
    createServer((request, response) => {
      const [, key, value, expected] = request.url.split("/");
      if (!leads) return response.writeHead(503).end();
      if (expected) console.log("expects", expected);
      if (expected && data[key] !== expected) return response.writeHead(409).end();
      if (value) data[key] = value;
      else if (key !== "probe") console.log("read", key, (reads[key] = (reads[key] ?? 0) + 1));
      if (value || key === "probe" || reads[key] > Number(DROPS)) response.end(data[key] ?? "");
    }).listen(80);`,
});
const { simulate } = project(folder);

const operations = {
  write: "PUT http://{node}/{key}/{value}",
  read: "GET http://{node}/{key}",
  cas: { request: "PUT http://{node}/{key}/{value}/{expected}", mismatch: 409 },
};
const store = (kv: object, more: object = {}) => ({
  version: 2,
  services: { kv: { run: "store.mjs", ...kv } },
  test: { operations, refused: [503] },
  expect: { linearizable: true },
  ...more,
});

describe("the reply of a command", () => {
  const written = new Map([["4711", 4711]]);
  const read = (stdout: string, stderr: string, more = {}) => {
    const template = { request: { type: "command", command: "get" }, ...more } as const;
    return outcomeOfReply("read", { status: 0, text: stdout + stderr, stdout }, template, written);
  };

  test.each([
    ["4711\n", "warning: no TLS\n", 4711],
    ["12\n", "4711\n", 12],
    ["", "warning: no TLS\n", null],
    ["", "12\n", null],
    ["", "4711\nwarning: no TLS\n", 4711],
  ])("with the output %j and the diagnostics %j is %j", (stdout, stderr, result) => {
    expect(read(stdout, stderr)).toEqual({ result });
  });

  test("is matched against the declared texts, and searched for errors, in both streams", () => {
    expect(read("", "busy\n", { refused: ["busy"] })).toHaveProperty("refusal");
    expect(read("-\n", "no such key\n", { missing: ["no such key"] })).toEqual({ result: null });
    expect(read("", "error: timeout\n")).toMatchObject({ isUnreadable: true });
  });

  test("is not to be listed under `missing` if it is only a diagnostic, which every read may have", () => {
    const { message } = read("", "warning: error in a plugin\n").error!;

    expect(message).toContain("`2>/dev/null`");
    expect(message).not.toContain("`missing`");
    expect(read("nothing\n", "").error!.message).toContain("`missing`");
  });

  test("is unreadable if only the log has the probe's value, and `value` does not select it", () => {
    expect(read("", "12:00:00 got 999999\n")).toMatchObject({ isUnreadable: true });
  });
});

test("a workload sends no `cas` that expects no value, so a healthy store is fully available", () => {
  const { lines, metrics } = simulate(store({}, { workload: { keys: 10, rate: "30/s" } }));
  const comparisons = lines.filter((line) => line.startsWith("expects"));

  expect(comparisons.length).toBeGreaterThan(0);
  expect(comparisons).not.toContain("expects null");
  expect(metrics["availability"]).toBe(1);
});

test("a scripted `cas` that expects no value is neither a violation nor an outage", () => {
  const script = [
    { at: "100ms", client: "c1", cas: "x" },
    { at: "200ms", client: "c1", write: "x" },
    { at: "300ms", client: "c1", read: "x" },
  ];
  const { lines, verdict, metrics } = simulate(store({}, { workload: { script } }));

  expect(lines).toContain("expects null");
  expect([verdict, metrics["availability"]]).toEqual(["pass", 1]);
});

test.each([
  // With an answer, the check is skipped, because the store has one replica.
  [1, 2, undefined],
  [9, 3, "unknown"],
])("if a store ignores %i reads of a key, the final read is sent %i times", (DROPS, attempts, verdict) => {
  const workload = { script: [{ at: "100ms", client: "c1", write: "x" }], until: "1s", timeout: "300ms" };
  const { lines, verdicts, warnings } = simulate(store({ env: { DROPS } }, { workload, expect: { converged: true } }));

  expect(lines.filter((line) => line.startsWith("read x"))).toHaveLength(attempts);
  expect(verdicts["converged"]).toBe(verdict);
  expect(warnings?.join().includes("failed before any fault") ?? false).toBe(verdict === "unknown");
});

test("SPLITBRAIN_OTHERS needs no `peers`", () => {
  expect(simulate(store({ count: 3 }, { duration: "1s" })).lines).toContain("kv-2 knows kv-1,kv-3");
});

test.each([
  ["refuses writes", { RESIGNS: 1 }, []],
  ["accepts writes", undefined, ["kv-1"]],
])("a leader that %s after a short restart is targeted accordingly", (_, env, targets) => {
  // The restart falls between two polls, and the only operation goes to another instance.
  const faults = [
    { at: "3500ms", for: "20ms", kill: "leader" },
    { at: "5500ms", for: "20ms", pause: "leader" },
  ];
  const script = [{ at: "3600ms", client: "c1", to: "kv-2", write: "x" }];
  const result = simulate(store({ count: 3, env }, { duration: "7s", faults, workload: { script, retry: false } }));

  expect(result.faults.map(({ nodes }) => nodes)).toEqual([["kv-1"], targets]);
});

test("a fixed primary is seen to lead after its restart, and is never elected", async () => {
  const scenario = store({ count: 3 }, { duration: "4s", faults: [{ at: "1s", for: "500ms", kill: "leader" }] });
  writeFileSync(join(folder, "s.yaml"), JSON.stringify(scenario));
  const { stdout } = await splitbrain(["run", "s.yaml"], { cwd: folder });

  expect(stdout).toMatch(/kv-1 is back up[^]*kv-1 is seen to lead/);
  expect(stdout).not.toContain("elected");
});

describe("a fault that misses while the leader is down", () => {
  function warningOn(target: string, more = {}): string | undefined {
    const faults = [
      { at: "1s", for: "2s", kill: "leader" },
      { at: "2s", for: "500ms", pause: target },
    ];
    const test = { operations, refused: [503], ...more };
    return simulate(store({ count: 3 }, { faults, test })).remarks?.find(({ kind }) => kind === "fault.missed")?.text;
  }

  test("says that no leader was known, and names `test.leader` only if the scenario lacks it", () => {
    const leader = { request: "GET http://{node}/probe", ok: 200 };

    expect(warningOn("leader")).toMatch(/because no leader was known at 2s\. Without `test\.leader`/);
    expect(warningOn("leader", { leader })).toMatch(/because no leader was known at 2s$/);
  });

  test("gives no such reason if it names an instance", () => {
    expect(warningOn("kv-1")).toBe("the fault `pause` affected no node");
  });
});
