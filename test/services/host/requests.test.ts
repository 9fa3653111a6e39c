/** Faults that wait for a service's request, the statements that a run interrupts, and shrinking by evidence. */
import { expect, test } from "vitest";
import { failuresOf } from "../../../sim/campaign/hunt/failures.ts";
import { statementCoverage, statementsCovered } from "../../../sim/services/hunt/statements.ts";
import { readData } from "../../../sim/campaign/shrink/data.ts";
import { shrink } from "../../../sim/campaign/shrink/shrink.ts";
import { localTrials } from "../../../sim/campaign/shrink/trial.ts";
import { message } from "../../../sim/services/servers/postgres/messages.ts";
import { command } from "../../../sim/services/servers/redis/commands.ts";
import { PostgresDecoder } from "../../../sim/wire/postgres/decoder.ts";
import { RedisDecoder } from "../../../sim/wire/redis/decoder.ts";
import { run } from "../../runs.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const { simulate, mistakes, parse, protocol } = project(
  folders()({
    "store.mjs": `import http from "node:http";
      const log = [];
      http.createServer(({ method, url }, response) => {
        if (method === "POST") console.log(url, log.push(url));
        response.end(JSON.stringify(log));
      }).listen(80);`,
    "slow.mjs": `import http from "node:http";
      http.createServer((_, response) => setTimeout(() => response.end("[]"), 100)).listen(80);`,
    "api.mjs": `import http from "node:http";
      const post = (path) => fetch("http://store" + path, { method: "POST" }).then((one) => one.text());
      if (process.env.RECOVERS) for (const path of ["/scan", "/scan", "/take", "/put"]) await post(path);
      http.createServer(async ({ url }, response) => {
        await post("/debit" + url);
        await post("/credit" + url);
        response.end();
      }).listen(80);`,
    "test.mjs": `import assert from "node:assert";
      export async function client({ id, iteration }) {
        await fetch(iteration % 4 === 3 ? "http://api/t" + id + "-" + iteration : "http://store");
      }
      export async function check() {
        const log = await (await fetch("http://store")).json();
        const debits = log.filter((one) => one.startsWith("/debit")).map((one) => one.slice(7));
        assert.deepEqual(debits.filter((id) => !log.includes("/credit/" + id)), []);
      }`,
    "broker.mjs": `import net from "node:net";
      net.createServer((socket) => {
        socket.on("error", () => {}).on("data", (data) => /\\$JS.ACK/.test(data) && console.log("acknowledged"));
        socket.write("INFO {}\\r\\n");
        setTimeout(() => socket.write("MSG jobs.7 1 $JS.ACK.s.c.1 4\\r\\nwork\\r\\n"), 1000);
      }).listen(50000);`,
    "consumer.mjs": `import net from "node:net";
      const socket = net.connect(50000, "broker").on("data", (data) => {
        if (/INFO/.test(data)) return socket.write("CONNECT {}\\r\\nSUB jobs.* 1\\r\\n");
        console.log("worked");
        socket.write("PUB $JS.ACK.s.c.1 4\\r\\n+ACK\\r\\n");
      });`,
    "random.mjs": `export const client = ({ iteration }) => console.log(iteration, Math.random(), Math.random() < 1);`,
  }),
);

const services = { api: { run: "api.mjs" }, store: { run: "store.mjs", reliable: true } };
const transfer = { services, test: "test.mjs", workload: { script: [{ at: "1s", client: "c1", iteration: 3 }] } };
const posted = (lines: string[]): string[] => lines.map((line) => line.split(" ")[0] as string);

test.each([
  ["sending(HTTP POST /debit/?)", []],
  ["sent(HTTP POST /debit/?)", ["/debit/t1-3"]],
  ["sending(HTTP POST /credit/?)", ["/debit/t1-3"]],
  ["sent(HTTP POST /credit/?)", ["/debit/t1-3", "/credit/t1-3"]],
])("a kill at %s lets the store see %j", (when, seen) => {
  const { lines } = simulate({ ...transfer, faults: [{ when, for: "100ms", kill: "emitter" }] });
  expect(posted(lines)).toEqual(seen);
});

test.each([
  ["sending(NATS PUB $JS.ACK)", ["worked"]],
  ["sent(NATS PUB $JS.ACK)", ["worked", "acknowledged"]],
  ["sending(NATS MSG jobs.?)", []],
  ["sending(TCP port 50000)", []],
])("a kill at %s, on a port that a client could have, leaves %j", (when, lines) => {
  const pair = { broker: { run: "broker.mjs" }, consumer: { run: "consumer.mjs", after: "broker" } };
  const run = simulate({ services: pair, duration: "2s", faults: [{ when, kill: "emitter" }] });
  expect([run.lines.filter((line) => !line.startsWith("consumer ")), run.faults.length]).toEqual([lines, 1]);
});

test("`distinct` counts each statement once, and `recovery` only the writes after a restart", () => {
  const recovering = { ...transfer, services: { ...services, api: { run: "api.mjs", env: { RECOVERS: "1" } } } };
  const kill = { for: "100ms", kill: "emitter" };
  const boot = ["/scan", "/scan", "/take", "/put"];
  const faults = [
    { when: "sending(distinct)", nth: 2, ...kill },
    { when: "sent(recovery)", nth: 2, ...kill },
  ];
  const { lines } = simulate({ ...recovering, faults });
  expect(posted(lines)).toEqual([...boot, "/debit/t1-3", "/scan", "/scan", "/take", ...boot]);
});

test("a run says which statements were interrupted before and after they took effect", () => {
  const faults = [
    { when: "sent(HTTP POST /debit/?)", for: "300ms", block: { from: "emitter", to: "store" } },
    { when: "received(HTTP POST /credit/?)", for: "300ms", block: { from: "emitter", to: "api" } },
  ];
  const statements = simulate({ ...transfer, faults }).services?.statements ?? [];
  const covered = Object.fromEntries(statementsCovered(statements).map((key) => [key, 1]));
  expect(statementCoverage(covered)).toEqual([
    { service: "api", statement: "POST /debit/?", runs: 1, before: 1, after: 0 },
    { service: "api", statement: "POST /credit/?", runs: 1, before: 0, after: 1 },
  ]);
});

test("a trigger that no message can match is refused", () => {
  const errorsOf = (when: string) => mistakes({ ...transfer, faults: [{ when, pause: "api" }] });
  expect(errorsOf("received(HTTPResponse)")).toEqual([]);
  expect(errorsOf("received(SqlQuery)")).toEqual([expect.stringMatching(/no message of type `SqlQuery`.*SQLQuery/)]);
  expect(errorsOf("sending(FIN)")).toEqual(["`sending` needs a type of request, and `FIN` is not one"]);
});

test("a statement is interrupted if its receiver ends before it replies, or its sender at one that has no reply", () => {
  const interrupted = (scenario: object): string[] =>
    statementsCovered(simulate(scenario).services?.statements ?? []).filter((key) => !key.startsWith("statement"));
  const script = ["1s", "2s"].map((at) => ({ at, client: "c1", iteration: 3 }));
  const slow = { ...transfer, services: { ...services, store: { run: "slow.mjs" } }, workload: { script } };
  expect(interrupted({ ...slow, faults: [] })).toEqual([]);
  const kill = { at: "2050ms", for: "100ms", kill: "store" };
  expect(interrupted({ ...slow, faults: [kill] })).toEqual(["before api POST /debit/?"]);
  const queue = { services: { broker: { run: "broker.mjs" }, consumer: { run: "consumer.mjs" } }, duration: "3s" };
  expect(interrupted({ ...queue, faults: [{ ...kill, kill: "consumer" }] })).toEqual([]);
  const atAck = { when: "sent(NATS PUB $JS.ACK)", for: "10s", kill: "emitter" };
  expect(interrupted({ ...queue, faults: [atAck] })).toEqual([expect.stringMatching(/^after consumer PUB \$JS.ACK/)]);
});

test("statements lose their values, and handshakes have none", () => {
  const decoders = { SQLQuery: new PostgresDecoder(), RedisCommand: new RedisDecoder() };
  const of = (type: keyof typeof decoders, ...parts: Buffer[]): string[] =>
    decoders[type].onRequest(Buffer.concat(parts).toString("latin1")).flatMap(({ statement }) => statement ?? []);
  const sql = "INSERT INTO t2 VALUES (1, 'it''s'), (2.5, $1) -- 3";
  expect(of("SQLQuery", message("Q", `${sql}\0`), message("Q", "SET a = 1\0"))).toEqual(["INSERT INTO t2 VALUES (?)"]);
  expect(of("SQLQuery", message("P", "s1\0SELECT $1\0"))).toEqual([]);
  expect(of("SQLQuery", message("B", "\0s1\0"))).toEqual(["SELECT ?"]);
  const commands = [["info"], ["hset", "job:17", "a", "b"], ["evalsha", "ab12", "1", "lock", "token"]];
  expect(of("RedisCommand", ...commands.map((words) => command(...words)))).toEqual(["HSET job:?", "EVAL lock"]);
});

test("a script can fix a call's iteration and its first random numbers", () => {
  const script = [
    { at: "1s", client: "c1", iteration: 7, random: [0.25] },
    { at: "2s", client: "c1", random: [0.5] },
  ];
  expect(simulate({ services, test: "random.mjs", workload: { script } }).lines).toEqual(["7 0.25 true", "8 0.5 true"]);
});

test("a search ends when `check` passes, and skips the retries of a failure that no longer changes", () => {
  const attempts = (scenario: object, isSearching: boolean) => {
    const times: number[] = [];
    const sinks = [{ event: ({ name, time }: any) => void (name === "test.check" && times.push(time)) }];
    const { result } = run(parse({ ...scenario, duration: "30s" }), { sinks, isSearching });
    return { verdict: result.verdict, count: times.length, lastNs: times.at(-1) ?? 0, endNs: result.virtualTimeNs };
  };
  const passed = attempts(transfer, true);
  expect(passed).toMatchObject({ verdict: "pass", count: 1, endNs: passed.lastNs });
  const failing = { ...transfer, faults: [{ when: "sent(distinct)", for: "100ms", kill: "emitter" }] };
  expect(attempts(failing, false)).toMatchObject({ verdict: "fail", count: 13 });
  expect(attempts(failing, true)).toMatchObject({ verdict: "fail", count: 4, endNs: 30e9 });
  expect(attempts(failing, true).lastNs).toBeGreaterThan(29e9);
});

test("shrinking keeps the one call that a fault met, whatever the number of workers", async () => {
  const faults = [
    { at: "500ms", for: "300ms", pause: "store" },
    { when: "sending(distinct)", nth: 2, between: ["2s", "4s"], for: "100ms", kill: "emitter" },
  ];
  const scenario = { services, test: "test.mjs", workload: { clients: 2, rate: "10/s" }, faults };
  const [protocols, target] = [{ services: protocol }, failuresOf(simulate(scenario), protocol)[0]!];
  const shrunk = async (width: number) => {
    const trials = { ...localTrials({ protocols }), width };
    return shrink(parse(scenario).source, { attempt: undefined as never, trials, protocols, target, mostAttempts: 25 });
  };
  const { text, attempts, stoppedBy } = await shrunk(1);
  expect(stoppedBy).toBeUndefined();
  expect(readData(text).faults).toEqual([{ when: "sending(HTTP POST /credit/?)", for: "100ms", kill: "emitter" }]);
  // The second call lets the file pass once the bug is fixed.
  expect(readData(text).workload?.script?.map(({ iteration }) => Number(iteration) % 4)).toEqual([3, 0]);
  expect(await shrunk(3)).toMatchObject({ text, attempts });
});
