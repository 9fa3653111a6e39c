// @module-tag programs
/** Set-up errors, and what a server cannot do or leave behind. */
import { once } from "node:events";
import fs, { chmodSync, mkdirSync, readdirSync, readlinkSync, realpathSync, statSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { startsServers } from "../../../sim/scenario/services/real-programs.ts";
import type { CampaignPlan } from "../../../sim/campaign/jobs/job.ts";
import { buildFolder } from "../../../sim/guests/programs/build.ts";
import { cacheFolder } from "../../../sim/guests/programs/cache.ts";
import { findProgram } from "../../../sim/services/servers/programs.ts";
import { emptyFolder, printed, splitbrain, start } from "../../cli/cli.ts";
import { withChangingFile } from "../../guests/programs/changing-file.ts";
import { projects, serverTest, simulator } from "./support.ts";

const project = projects();
const db = { postgres: {} };

function stubEnv(variables: { [name: string]: string }): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

const testFile = (body: string): string => `
  import pg from "pg";
  export function check() {}
  export async function setup() {
    const db = new pg.Client("postgres://postgres@db/postgres");
    await db.connect();
    const one = (sql) => db.query(sql).then(({ rows }) => Object.values(rows[0] ?? {})[0], (error) => error.detail);
    ${body}
  }`;

const scenarioText = JSON.stringify({ version: 1, name: "test", services: { db }, test: "./test.js", duration: "5s" });

test("a missing server or compiler is reported with the command that installs it", () => {
  if (process.platform !== "linux") return void expect(() => findProgram("redis")).toThrow("only on Linux");
  stubEnv({
    PATH: "/nonexistent",
    CC: "",
    SPLITBRAIN_NATIVE_BUILD: "",
    SPLITBRAIN_REDIS: "",
    XDG_CACHE_HOME: emptyFolder(),
  });
  const hint = (text: string) => expect.objectContaining({ hint: expect.stringContaining(text) });
  expect(() => findProgram("redis")).toThrow(hint("apt-get install redis-server"));
  expect(buildFolder).toThrow(hint("apt-get install gcc"));
  stubEnv({ SPLITBRAIN_POSTGRES: join(project({ postgres: "#!/bin/sh\n" }), "postgres") });
  expect(() => findProgram("postgres")).toThrow("is not a PostgreSQL server");
});

test("a lost write to the files of a server is refused", () => {
  const faults = [{ at: "1s", lostWrite: "db" }];
  expect(() => simulator(project())({ services: { db }, faults })).toThrow("files is not simulated");
});

serverTest("the cache is private, and one that others can write is refused", () => {
  expect(statSync(cacheFolder()).mode & 0o777).toBe(0o700);
  const home = emptyFolder();
  const folder = join(home, `splitbrain/servers-${process.geteuid?.()}`);
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o777);
  stubEnv({ XDG_CACHE_HOME: home });
  expect(cacheFolder).toThrow("only you can access");
});

serverTest("an error in an init file names its line, and reserved settings are refused", () => {
  const files = { "sql/2.sql": "\ufeffCREATE TABLE t (a int);", "sql/10.sql": "SELECT 1;\r\nSELECT a,\r\n  b FROM t;" };
  const simulate = simulator(project(files));
  const start = (postgres: object) => () => simulate({ services: { db: { postgres } } });
  expect(start({ init: "./sql" })).toThrow(/10\.sql:3:3: .*column "b" does not exist/);
  expect(start({ init: "./sq" })).toThrow("there is no file or folder `./sq`");
  expect(start({ settings: { listen_addresses: "localhost" } })).toThrow("`listen_addresses` cannot be changed");
  expect(start({ settings: { lock_timeot: "1s" } })).toThrow('unrecognized configuration parameter "lock_timeot"');
});

serverTest("an init file is read as UTF-8 whatever it declares, and an unclosed comment is an error", () => {
  const sql = "SET NAMES 'LATIN1';\nSELECT 1 / (length('Café') = 4)::int;\n/* a note\nSELECT 1;";
  const simulate = simulator(project({ "dump.sql": sql }));
  expect(() => simulate({ services: { db: { postgres: { init: "./dump.sql" } } } })).toThrow(
    /dump\.sql:3:1: .*unterminated \/\* comment at or near "\/\* a note…"/,
  );
});

serverTest("a server cannot connect to a listener, and has none of our environment", async () => {
  let connections = 0;
  const count = (socket: { destroy(): void }) => ((connections += 1), socket.destroy());
  const folder = emptyFolder();
  chmodSync(folder, 0o755);
  const tcp = createServer(count).listen(0, "127.0.0.1");
  const unix = createServer(count).listen({ path: join(folder, ".s.PGSQL.1"), writableAll: true });
  onTestFinished(() => [tcp, unix].forEach((server) => server.close()));
  await Promise.all([once(tcp, "listening"), once(unix, "listening")]);
  const { port } = tcp.address() as AddressInfo;
  stubEnv({ SOME_SECRET: "1" });
  const body = `
    await one("CREATE EXTENSION dblink");
    console.log(await one("SELECT dblink_connect('host=127.0.0.1 port=${port}')"));
    console.log(await one("SELECT dblink_connect('host=${folder} port=1')"));
    await one("CREATE TABLE env (line text)");
    await one("COPY env FROM PROGRAM '/usr/bin/env; /usr/bin/id -un'");
    console.log(await one("SELECT string_agg(line, ' ') FROM env"));
    const cache = new (await import("ioredis")).Redis({ host: "cache" });
    await cache.replicaof("127.0.0.1", ${port});
    await new Promise((resolve) => setTimeout(resolve, 2000));
    console.log(await cache.info("replication"));`;
  const services = { db, cache: { redis: {} } };
  const { lines } = simulator(project({ "test.js": testFile(body) }))({ services, test: "./test.js" });
  expect(lines[0]).toContain("Connection refused");
  expect(lines[1]).toContain("No such file or directory");
  expect(lines[2]).toContain("TZ=UTC");
  expect(lines[2]).not.toMatch(/SOME_SECRET|HOME=| (root|postgres)$/);
  expect(lines[3]).toContain("master_link_status:down");
  await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
  expect(connections).toBe(0);
});

serverTest("a server starts although fs.closeSync reads the clock, as it does under graceful-fs", () => {
  const { closeSync } = fs;
  const spy = vi.spyOn(fs, "closeSync").mockImplementation((fd) => (Date.now(), closeSync(fd)));
  onTestFinished(() => spy.mockRestore());
  const { events } = simulator(project())({ services: { cache: { redis: { settings: { hz: 1 } } } } });
  expect(events[0]).toMatch(/^cache starts (Redis|Valkey)/);
});

const ENDLESS = `await one("DO $$ BEGIN LOOP END LOOP; END $$");`;

serverTest("a stuck server ends the run with its statement", () => {
  stubEnv({ SPLITBRAIN_SERVER_TIMEOUT: "3" });
  const simulate = simulator(project({ "test.js": testFile(ENDLESS) }));
  expect(() => simulate({ services: { db }, test: "./test.js" })).toThrow(/more than 3s.*BEGIN LOOP END LOOP/);
});

/** The processes whose working directory is below a folder. */
function processesIn(folder: string): string[] {
  return readdirSync("/proc").filter((id) => {
    try {
      return readlinkSync(`/proc/${id}/cwd`).startsWith(folder);
    } catch {
      return false;
    }
  });
}

serverTest("a killed simulator leaves no process and no file, even in the middle of a statement", async () => {
  const body = `console.log("spinning"); ${ENDLESS}`;
  const folder = realpathSync(emptyFolder());
  const cwd = project({ "test.js": testFile(body), "s.yaml": scenarioText });
  const child = start(["run", "s.yaml", "--log-level", "info"], { cwd, env: { TMPDIR: folder } });
  await printed(child, "stderr", /spinning/);
  // The locks on the output files have only a process id, and the next command skips those of a dead process.
  const files = () => readdirSync(folder).filter((name) => !name.endsWith(".lock"));
  expect(files().map((name) => statSync(join(folder, name)).mode & 0o777)).toEqual([0o700]);
  expect(processesIn(folder).length).toBeGreaterThan(3);
  child.kill("SIGKILL");
  await expect.poll(() => [files(), processesIn(folder)]).toEqual([[], []]);
});

serverTest("a failure that depends on the real machine is reported as not repeatable", async () => {
  const services = { db, reader: { command: "sleep 0.$(cat outside/now)", restart: "no" } };
  const scenario = JSON.stringify({ ...JSON.parse(scenarioText), services });
  const body = `await one("SELECT pg_sleep(1)"); (await import("node:assert")).fail();`;
  const cwd = withChangingFile(project({ "test.js": testFile(body), "s.yaml": scenario }));
  const { code, stdout } = await splitbrain(["run", "s.yaml", "--json"], { cwd });
  expect([code, JSON.parse(stdout).warnings.join()]).toEqual([1, expect.stringContaining("not repeatable")]);
});

test("a queue worker recognizes a scenario with a server, and its processes start none", () => {
  const plan = (services: object, overrides: object[] = []) =>
    ({ text: JSON.stringify({ services }), file: "-", overrides, module: {} }) as unknown as CampaignPlan;
  const api = { run: "./redis.js", env: { redis: "redis://cache" } };
  expect(startsServers(plan({ api }))).toBe(false);
  expect(startsServers(plan({ api, db }))).toBe(true);
  expect(startsServers(plan({ api }, [{ path: "services.cache", value: "{ redis: {} }" }]))).toBe(true);
  stubEnv({ SPLITBRAIN_REFUSE_SERVERS: "1" });
  expect(() => simulator(project())({ services: { db } })).toThrow("--allow-servers");
});
