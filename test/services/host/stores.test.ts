// @module-tag extended
/** Request templates against a small store: a primary that copies each write to its backups before it replies. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { accountLines } from "../../../sim/explain/cluster/words.ts";
import { withObservedLeader } from "../../../sim/services/hunt/plan.ts";
import { slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const folder = folders()({
  // The backups refuse, redirect or forward, as MODE says. With `local`, they serve reads from their own copy.
  "store.mjs": `import { existsSync, fsyncSync, openSync } from "node:fs";
    import { createServer } from "node:http";
    import { createServer as createTcpServer } from "node:net";
    import { text } from "node:stream/consumers";
    const { MODE = "", PORT = 80, SPLITBRAIN_INDEX, SPLITBRAIN_PEERS, SPLITBRAIN_OTHERS = "" } = process.env;
    const [data, peers] = [{}, SPLITBRAIN_PEERS.split(",")];
    const primary = () => peers[MODE.includes("moves") && performance.now() > 2000 ? 1 : 0];
    const isPrimary = () => primary() === peers[SPLITBRAIN_INDEX - 1];
    const isRestarted = existsSync("lock");
    fsyncSync(openSync("lock", "w"));
    if (isRestarted && MODE.includes("lock") && SPLITBRAIN_INDEX === "3") throw new Error("locked");
    const send = (peer, path, body) =>
      fetch("http://" + peer + path, { method: body ? "PUT" : "GET", body: body || undefined, signal: AbortSignal.timeout(200) });
    async function serve(path, body) {
      const [, kind, key, expected] = path.split("/");
      if (kind === "role") return [200, isPrimary() ? "primary" : "backup"];
      if (kind === "copy") return (data[key] = body), [200, ""];
      if (!isPrimary() && MODE.includes("forward")) return send(primary(), path, body).then(async (r) => [r.status, await r.text()]);
      if (!isPrimary() && MODE.includes("redirect")) return [307, "", { location: "http://" + primary() + path }];
      if (!isPrimary() && (body || !MODE.includes("local"))) return [503, "not the primary"];
      if (!body) return key in data ? [200, JSON.stringify({ data: data[key] })] : [404, ""];
      if (isRestarted && MODE.includes("stuck")) return [503, "recovering"];
      if (expected && data[key] !== expected) return [409, ""];
      if (expected) console.log("swapped");
      console.log("applied", key, (data[key] = body));
      if (MODE.includes("doubt") && body % 2 === 0) return [500, "timeout"];
      await Promise.allSettled(SPLITBRAIN_OTHERS.split(",").map((peer) => send(peer, "/copy/" + key, body)));
      return [200, ""];
    }
    createServer(async (request, response) => {
      const [status, body, headers] = await serve(request.url, await text(request)).catch(() => [500, ""]);
      response.writeHead(status, headers).end(body);
    }).listen(Number(PORT));
    createTcpServer((socket) => socket.on("error", () => {}).on("data", async (line) => {
      const [, key, value] = String(line).trim().split(" ");
      const [status] = await serve("/kv/" + key, value);
      socket.write({ 503: "MOVED", 404: "NIL", 200: value ? "OK" : "VALUE " + data[key] }[status] + "\\n");
    })).listen(7000);
    console.log("args", ...process.argv.slice(2));`,
  "test.mjs": `async function call({ node, key, value, signal, fail }, method) {
      const response = await fetch("http://" + node + "/kv/" + key, { method, body: value ?? undefined, signal });
      return response.status === 503 ? fail() : response.status === 404 || value ? null : Number((await response.json()).data);
    }
    export const operations = { read: (one) => call(one, "GET"), write: (one) => call(one, "PUT") };`,
  "checked.mjs": `export { operations } from "./test.mjs";\nexport const check = () => true;`,
});
const { parse, simulate, mistakes } = project(folder);

const operations = {
  write: "PUT http://{node}/kv/{key} {value}",
  read: { request: "GET http://{node}/kv/{key}", value: "data" },
};
const store = (MODE: string, more: object = {}, test: object = {}) => ({
  version: 2,
  duration: "4s",
  services: { kv: { run: "store.mjs", count: 3, peers: "{node}:80", env: { MODE } } },
  test: { operations, refused: [503], ...test },
  expect: { linearizable: true },
  ...more,
});
const isolation = { faults: [{ at: "500ms", for: "1s", isolate: "leader" }] };
type Result = ReturnType<typeof simulate>;
const detailOf = ({ expectations }: Result, name: string) => expectations.find((one) => one.name === name)?.detail;

test.each(["refuse", "redirect"])(
  "every operation reaches the primary if the backups %s, and it is `leader`",
  slow,
  (mode) => {
    const { verdict, metrics, faults } = simulate(store(mode, isolation));
    expect([verdict, faults[0]?.nodes]).toEqual(["pass", ["kv-1"]]);
    expect(metrics["operations.ok"]).toBe(metrics["operations.invoked"]);
  },
);

test("a failed call names its operation, its last address and a redirect", () => {
  const script = [{ at: "100ms", client: "c1", to: "kv-2", write: "k", value: 2 }];
  const { services } = simulate(store("redirect doubt", { workload: { script } }));
  expect(services?.errors).toEqual([
    { count: 1, message: expect.stringContaining("(write to kv-1 after a redirect)") },
  ]);
});

test("a test in JavaScript gets that client only with `workload.retry`", () => {
  const failed = (more: object) => simulate(store("", { test: "test.mjs", ...more })).metrics["operations.fail"];
  expect(failed({})).toBeGreaterThan(0);
  expect(failed({ workload: { retry: true } })).toBe(0);
});

test("a line over TCP and a compare-and-set are served", () => {
  const write = "tcp://{node}:7000 SET {key} {value}";
  const read = { request: "tcp://{node}:7000 GET {key}", value: "VALUE {value}", missing: "NIL" };
  const cas = { request: "PUT http://{node}/kv/{key}/{expected} {value}", mismatch: 409 };
  const {
    verdict,
    metrics,
    lines,
    unchecked = [],
  } = simulate(store("", { workload: { keys: 1 } }, { operations: { read, write, cas }, refused: ["MOVED", 503] }));
  expect([verdict, unchecked, metrics["operations.info"]]).toEqual(["pass", [], 0]);
  expect(lines.filter((line) => line === "swapped")).not.toEqual([]);
});

test("a write whose outcome is unknown is not sent again", () => {
  const { verdict, metrics, lines } = simulate(store("doubt"));
  const applied = lines.filter((line) => line.startsWith("applied k"));
  expect([verdict, new Set(applied).size]).toEqual(["pass", applied.length]);
  expect(metrics["operations.info"]).toBeGreaterThan(0);
});

test("a backup's stale read fails, and the story has the copies in the order of sending, and the new leader", () => {
  const script = [
    { at: "100ms", client: "c1", to: "kv-2", write: "k", value: 100_001 },
    { at: "2500ms", client: "c1", to: "kv-2", write: "k", value: 100_002 },
    { at: "3s", client: "c1", to: "kv-3", read: "k" },
  ];
  const faults = [{ at: "1s", for: "3s", isolate: "kv-3" }];
  const { verdicts, services } = simulate(store("local moves", { duration: "6s", workload: { script }, faults }));
  const story = accountLines(services!.account!).join("\n");
  expect(verdicts["linearizable"]).toBe("fail");
  expect(story).toMatch(/write k = 100001 ⇒ ok at .*refusal by kv-2[^]*kv-1 → kv-3: 100001 in .* arrives at/);
  expect(story).toMatch(/kv-2 is seen to lead[^]*kv-2 → kv-1: 100002[^]*read k ⇒ returns 100001/);
});

test("where backups forward writes, a fault on `leader` says what to add, and that works", () => {
  const warning = { severity: "warning", text: expect.stringContaining("set `test.leader`") };
  expect(simulate(store("forward", isolation)).remarks).toContainEqual(expect.objectContaining(warning));
  const leader = { request: "GET http://{node}/role", ok: "primary" };
  expect(simulate(store("forward", isolation, { leader })).faults[0]?.nodes).toEqual(["kv-1"]);
  const hasLeader = (mode: string) => withObservedLeader(parse(store(mode))).deployment?.cluster?.hasLeader;
  expect(["forward", "refuse"].map(hasLeader)).toEqual([false, true]);
});

test("a wrong template is no lost write: the workload does not start, and the reply is quoted", () => {
  const result = simulate(store("", {}, { operations: { ...operations, read: "GET http://{node}/kv/{key}" } }));
  expect(result.verdict).toBe("unknown");
  expect(detailOf(result, "startup")).toContain('HTTP 200 “{"data":"999999"}”; give `read` the key `value: data`');
});

test("named services with their own ports are one cluster, and `converged` compares all of them", slow, () => {
  const replica = (PORT: number) => ({
    run: "store.mjs",
    ports: PORT,
    args: "$SPLITBRAIN_OTHERS",
    env: { PORT, MODE: "local" },
  });
  const services = { a: { ...replica(81), peers: "{node}:{port}" }, b: replica(82), c: replica(83) };
  const onPorts = JSON.parse(JSON.stringify(operations).replaceAll("{node}", "{node}:{port}"));
  const scenario = store("", { services, expect: { converged: true } }, { operations: onPorts });
  const result = simulate(scenario);
  expect(result.lines).toContain("args a:81,c:83");
  expect([result.verdict, detailOf(result, "converged")]).toEqual(["pass", expect.stringContaining("3 instances")]);
  expect(simulate({ ...scenario, faults: [{ at: "0s", isolate: "c" }] }).verdicts["converged"]).toBe("fail");
  const alone = simulate({ ...scenario, workload: { service: "a" } });
  expect(alone.unchecked?.[0]?.text).toContain("compared a only with itself");
});

test("under `converged`, later writes do not hide those that a backup missed", slow, () => {
  // The store never resends a copy.
  const faults = [{ at: "500ms", for: "4s", isolate: "kv-3" }];
  const scenario = store("local", { duration: undefined, faults, expect: { converged: true } });
  expect(simulate(scenario).verdicts["converged"]).toBe("fail");
  expect(simulate({ ...scenario, workload: { keys: 1 } }).verdicts["converged"]).toBe("pass");
});

test("a primary beside backups with a `count` is in their cluster, or the scenario is asked to list it", () => {
  const withPrimary = (command: string) =>
    store("", { services: { main: { command }, backup: { command: "ROLE=backup node store.mjs", count: 2 } } });
  const { instances } = parse(withPrimary("ROLE=primary node store.mjs")).deployment!.cluster!;
  expect(instances).toEqual(["main", "backup-1", "backup-2"]);
  expect(mistakes(withPrimary("node store.mjs --primary"))[0]).toContain("set `workload.service`");
});

test("if no write succeeds, the verdict names the services that got no request", () => {
  const services = { main: { run: "store.mjs" }, backup: { run: "store.mjs", count: 2 } };
  const refusing = { operations: { ...operations, write: "PUT http://{node}:81/kv/{key} {value}" } };
  const result = simulate(store("", { services, workload: { service: "backup" } }, refusing));
  expect(detailOf(result, "startup")).toContain("sent nothing to main;");
});

test("an instance that never starts again fails `recovers` only with templates, or with `restarts`", () => {
  const killed = (recovers: object, more = {}) =>
    simulate(store("lock", { faults: [{ at: "500ms", for: "100ms", kill: "kv-3" }], expect: { recovers }, ...more }));
  expect(detailOf(killed({ within: "2s" }), "recovers")).toContain("kv-3 could not start again");
  expect(killed({ within: "2s" }, { test: "test.mjs" }).verdicts["recovers"]).toBe("pass");
  expect(killed({ within: "2s", restarts: true }, { test: "test.mjs" }).verdicts["recovers"]).toBe("fail");
});

test("a cluster that still serves reads, but no write, has not recovered", () => {
  const faults = [{ at: "500ms", for: "100ms", kill: "kv-1" }];
  const result = simulate(store("local stuck", { faults, expect: { recovers: { within: "2s" } } }));
  expect([result.verdict, detailOf(result, "recovers")]).toEqual(["fail", expect.stringContaining("writes from")]);
});

test("mistakes in the templates are input errors", () => {
  const withWrite = (write: string) => mistakes(store("", {}, { operations: { ...operations, write } }));
  expect(withWrite("PUT http://{node}/{key}")).toEqual(["`write` must contain `{value}`"]);
  expect(withWrite("PUT http://kv/{key} {value}")[0]).toContain("must contain `{node}`");
  expect(withWrite("PUT http://{node}:{port}/{key} {value}")[0]).toContain("kv has none");
  expect(mistakes(store("", {}, { check: "true" }))).toEqual(["`check` and `operations` cannot be used together"]);
  expect(mistakes(store("", { workload: { service: ["kv", "kb"] } }))[0]).toContain("there is no service `kb`");
});

test(
  "a hunt saves the run in which an instance never started again, and an older scenario still passes",
  slow,
  async () => {
    const scenario = store("lock", {
      test: "checked.mjs",
      duration: "9s",
      workload: { rate: "3/s" },
      expect: {},
    });
    writeFileSync(join(folder, "lock.yaml"), JSON.stringify(scenario));
    const { code, stdout } = await splitbrain(["hunt", "lock.yaml", "--runs", "3", "--workers", "1"], { cwd: folder });
    const [, file = ""] = /splitbrain run (\S+\.warning\.yaml)/.exec(stdout) ?? [];
    expect([code, (await splitbrain(["run", file], { cwd: folder })).code], stdout).toEqual([0, 1]);
  },
);
