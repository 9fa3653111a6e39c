import fs from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { hadOnlyFixedFaults } from "../../../sim/campaign/fixed-faults.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const SECONDS = "Math.round((Date.now() - Date.UTC(2025, 0)) / 100) / 10";

const { simulate, mistakes, parse } = project(
  folders()({
    "src/show.cjs": `const config = require("fs").readFileSync(__dirname + "/../config/a.txt", "utf8");
      if (require.main === module) console.log(process.env.A, process.env.B, process.argv.slice(1).join(), config);`,
    "leader.mjs": "export const leader = ({ nodes }) => nodes[0];",
    "config/a.txt": "text",
    ".env": "\uFEFFA=file\r\nB='two words'\r\n",
    "throws.mjs": `console.log(${SECONDS});\nthrow new Error("boom");`,
    "server.mjs": `import net from "node:net";
      const server = net.createServer((socket) => socket.on("error", () => {}).unref()).listen(7);
      console.log(process.env.HOSTNAME, "v1", ${SECONDS});
      if (process.env.ON_SIGTERM) process.on("SIGTERM", () => process.env.ON_SIGTERM === "close" && setTimeout(() => server.close(), 300));`,
    "v2.mjs": `console.log(process.env.HOSTNAME, "v2", ${SECONDS}); setInterval(() => {}, 1e6);`,
    "peer.mjs": `import net from "node:net";
      const connect = () => net.connect(7, "api").on("error", ({ code }) => console.log(code)).on("end", () => console.log("end"));
      connect().resume();
      setTimeout(connect, 1500);`,
    "dns.mjs": `import { lookup } from "node:dns/promises";
      for (const name of ["api", "api-2", "API.example.com"]) console.log((await lookup(name, { all: true })).length);`,
    "ipv6.mjs": `import dns from "node:dns";
      import { resolve6 } from "node:dns/promises";
      const print = ({ code, message }) => console.log(code + ": " + message);
      for (const name of ["api", "nope"]) await resolve6(name).catch(print);
      dns.resolve6("api", { ttl: true }, print);`,
    "addon.node": "",
    "addon.cjs": `try { require("./addon.node"); } catch (cause) {
      if (process.env.ON_ERROR === "rethrow") throw cause;
      if (process.env.ON_ERROR === "wrap") throw new Error("no binding", { cause });
      if (process.env.ON_ERROR === "quote") throw new Error("Could not load: " + cause.message);
      if (process.env.ON_ERROR === "replace") throw new Error("Please install it");
      if (process.env.ON_ERROR === "exit") process.exit(1);
      console.log(cause.code);
    }`,
    "node_modules/optional/addon.node": "",
    "node_modules/optional/index.js": 'try { require("./addon.node"); } catch {}',
    "fallback.cjs": 'require("optional"); throw new Error("unrelated");',
    "thread.cjs": 'new (require("worker_threads").Worker)("./addon.cjs");',
    "child.cjs": 'try { require("child_process").execSync("true"); } catch {}',
    "stuck.mjs": `import net from "node:net";
      setTimeout(() => net.createServer().listen(7), 1e6);`,
    "disk.mjs": `import fs from "node:fs";
      const write = () => { try { fs.appendFileSync("log", "a"); return "ok"; } catch ({ code }) { return code; } };
      for (const at of [500, 1500, 2500]) setTimeout(() => console.log(write()), at);
      setInterval(() => {}, 1e6);`,
    "empty.sim.mjs": "export function check() {}",
    "point.mjs": `import fs from "node:fs";
      import { always, faultPoint } from "splitbrain/assert";
      if (fs.existsSync("log")) always(fs.readFileSync("log", "utf8") === "ab", "the log is complete");
      else setTimeout(() => { fs.appendFileSync("log", "a"); faultPoint("between"); fs.appendFileSync("log", "b"); }, 500);
      setInterval(() => {}, 1e6);`,
  }),
);

const once = (run: string, others = {}) => ({ run, restart: "no", ...others });

test("a program starts as the main module, with its arguments, environment and files", () => {
  // As graceful-fs patches it.
  const { closeSync } = fs;
  const patched = vi.spyOn(fs, "closeSync").mockImplementation((fd) => (Date.now(), closeSync(fd)));
  onTestFinished(() => patched.mockRestore());
  const job = once("./src/show.cjs", { env: { A: 1 }, envFile: ".env", files: "./config", args: ["--x"] });
  const { lines, metrics } = simulate({ services: { job } });
  expect([lines[0], metrics["process.crashes"]]).toEqual(["1 two words /app/src/show.cjs,--x text", 0]);
});

test("a process that throws is restarted after 100 ms, and the delay doubles", () => {
  const { lines, metrics, services, verdict } = simulate({ services: { job: { run: "throws.mjs" } }, duration: "2s" });
  expect(lines.filter((line) => /^\d/.test(line))).toEqual(["0", "0.1", "0.3", "0.7", "1.5"]);
  expect([metrics["process.crashes"], verdict]).toEqual([5, "unknown"]);
  expect(services?.exits[0]?.message).toBe("crashed with an uncaught exception: Error: boom");
  expect(services?.exits[0]?.stack).toContain("throws.mjs:2:");
});

test.each([
  [{ kill: "api" }, ["end", "ECONNREFUSED"]],
  [{ crash: "api", lose: "nothing" }, ["end", "ECONNREFUSED"]],
  [{ crash: "api" }, []],
])("the peer of a server sees %j as %j", (fault, seen) => {
  const services = { api: { run: "server.mjs" }, peer: once("peer.mjs") };
  const { lines } = simulate({ services, faults: [{ at: "1s", ...fault }] });
  expect(lines.filter((line) => !line.includes(" "))).toEqual(seen);
});

test.each([
  ["", "api v1 1.1"],
  ["close", "api v1 1.3"],
  ["ignore", "api v1 3"],
])("stop waits for the exit or the grace period, when the SIGTERM handler is '%s'", (handler, restarted) => {
  const services = { api: { run: "server.mjs", env: { ON_SIGTERM: handler } } };
  const { lines, metrics } = simulate({ services, faults: [{ at: "1s", for: "100ms", stop: "api", grace: "2s" }] });
  expect([lines.at(-1), metrics["process.crashes"]]).toEqual([restarted, 0]);
});

test("a deploy replaces one instance at a time", () => {
  const services = { api: { run: "server.mjs", count: 2 } };
  const { lines } = simulate({ services, faults: [{ at: "1s", deploy: "api", to: "v2.mjs", interval: "1950ms" }] });
  expect(lines.filter((line) => line.includes("v2"))).toEqual(["api-1 v2 1", "api-2 v2 3"]);
});

test("a service's names resolve to its instances", () => {
  const services = { job: once("dns.mjs"), api: { run: "server.mjs", count: 3, hosts: "api.example.com" } };
  const lines = simulate({ services }).lines.filter((line) => /^\d$/.test(line));
  expect(lines.slice(1)).toEqual(["1", "3"]);
});

test("resolve6 fails as Node.js does when a name has no IPv6 address, or does not exist", () => {
  const { lines } = simulate({ services: { job: once("ipv6.mjs"), api: { run: "server.mjs" } } });
  expect(lines.filter((line) => line.startsWith("ENO"))).toEqual([
    "ENODATA: queryAaaa ENODATA api",
    "ENOTFOUND: queryAaaa ENOTFOUND nope",
    "ENODATA: queryAaaa ENODATA api",
  ]);
});

test("a kill at a fault point stops the code at that line", () => {
  const verdictsUnder = (fault: object) =>
    simulate({ services: { db: { run: "point.mjs" } }, faults: [fault] }).verdicts;
  expect(verdictsUnder({ when: "between", for: "1s", kill: "emitter" })).toEqual({ always: "fail" });
  expect(verdictsUnder({ at: "1s", for: "1s", kill: "db" })).toEqual({ always: "pass" });
});

test("a native addon is refused unless the program falls back", () => {
  const start = (ON_ERROR: string) => simulate({ services: { job: once("addon.cjs", { env: { ON_ERROR } }) } });
  for (const how of ["rethrow", "wrap", "quote", "replace", "exit"])
    expect(() => start(how)).toThrow(/addon\.cjs:\d+:\d+: a service cannot use `addon\.node`.*native addon.*`command`/);
  expect(start("ignore").lines[0]).toBe("ERR_DLOPEN_FAILED");
  expect(simulate({ services: { job: once("fallback.cjs") } }).lines[0]).toContain("Error: unrelated");
});

test.each(["thread.cjs", "child.cjs"])("%s is refused with the advice to use `command`", (file) => {
  expect(() => simulate({ services: { job: once(file) } })).toThrow(/one thread.*replace `run` with `command`/);
});

test("the report names a server that the test stopped waiting for", () => {
  const services = { api: { run: "server.mjs" }, stuck: { run: "stuck.mjs" }, worker: { run: "v2.mjs" } };
  const { warnings } = simulate({ services, test: "empty.sim.mjs" });
  expect(warnings).toEqual([expect.stringMatching(/^stuck was still down or not listening at 2\.0/)]);
});

test("a random fault that waited for the test to start does not count as a fixed one", () => {
  const services = { stuck: { run: "stuck.mjs" } };
  const scenario = { services, test: "empty.sim.mjs", duration: "30s", faults: [{ random: { kinds: ["kill"] } }] };
  // The test waits 10 s for the server.
  const { faults, services: found } = simulate(scenario);
  expect(faults[0]?.fromNs).toBeGreaterThanOrEqual(10e9);
  expect(hadOnlyFixedFaults(parse(scenario), faults, found?.delayNs)).toBe(false);
});

test("a full disk reaches a service as ENOSPC, and does not restart it", () => {
  const faults = [{ at: "1s", for: "1s", diskFull: "db" }];
  expect(simulate({ services: { db: { run: "disk.mjs" } }, faults }).lines).toEqual(["ok", "ENOSPC", "ok"]);
});

test("random schedules target every service, and never restart a reliable one", () => {
  const services = {
    api: { run: "server.mjs", count: 2 },
    db: { run: "point.mjs" },
    fake: { run: "v2.mjs", reliable: true },
  };
  const faults = Array.from({ length: 40 }, (_, seed) => parse({ services, seed, faults: [{ random: {} }] }))
    .flatMap(({ random }) => random?.schedule ?? [])
    .map((fault) => fault as { kill?: unknown; stop?: unknown; crash?: unknown });
  const targets = new Set(faults.flatMap(({ kill, stop, crash }) => [kill ?? stop ?? crash ?? []].flat()));
  expect(targets).toEqual(new Set(["api-1", "api-2", "db", "emitter"]));
});

test("random schedules do not restart the leader of a reliable cluster", () => {
  const restartsIn = (reliable: boolean) => {
    const scenario = { services: { kv: { run: "v2.mjs", count: 3, reliable } }, test: "leader.mjs" };
    return Array.from({ length: 40 }, (_, seed) => parse({ ...scenario, seed, faults: [{ random: {} }] }))
      .flatMap(({ random }) => random?.schedule ?? [])
      .flatMap((fault) => ["kill", "stop", "crash"].flatMap((kind) => (fault as Record<string, unknown>)[kind] ?? []));
  };
  expect(restartsIn(false)).toContain("leader");
  expect(restartsIn(true).filter((target) => target !== "emitter")).toEqual([]);
});

test.each([
  [{ services: { api: { run: "sever.mjs" } } }, "there is no file `sever.mjs`, did you mean `server.mjs`?"],
  [{ services: { api: { run: "node server.mjs" } } }, "put arguments in `args`"],
  [{ services: { api: { run: "src" } } }, "`src` is a folder, not a file"],
  [{ services: { test: { run: "v2.mjs" } } }, "it is reserved"],
  [{ services: { a: { run: "v2.mjs", hosts: "B" }, b: { run: "v2.mjs" } } }, "two services have the host name `b`"],
  [{ services: { a: { run: "v2.mjs", hosts: "https://b" } } }, "is not a host name"],
  [{ services: { a: { run: "v2.mjs" } }, nodes: 3 }, "`nodes` and `services` cannot be used together"],
  [{ services: { a: { run: "point.mjs" } }, faults: [{ when: "betwen", kill: "a" }] }, "did you mean `between`?"],
  [{ services: { a: { run: "v2.mjs" } }, faults: [{ at: "1s", deploy: "all", to: "v2.mjs" }] }, "name of a program"],
])("%j is refused", (scenario, message) => {
  expect(mistakes(scenario)).toEqual([expect.stringContaining(message)]);
});
