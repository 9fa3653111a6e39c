// @module-tag programs
// @module-tag extended
/** Ordinary mistakes in a test of commands get no unqualified pass, and a sound test gets no warning. */
import { expect } from "vitest";
import { programTest } from "../../guests/programs/support.ts";
import { serverTest } from "../servers/support.ts";
import { bash, simulate, storeProject } from "./support.ts";

const API = `import { createServer } from "node:http";
  createServer((request, response) => response.writeHead(Number(request.url.slice(1))).end()).listen(80);`;
const services = { api: { run: "./api.mjs" } };
const get = (status: number): string =>
  `exec 3<>/dev/tcp/api/80; printf 'GET /${status} HTTP/1.1\\r\\nHost: api\\r\\nConnection: close\\r\\n\\r\\n' >&3
  while read -r line <&3; do :; done; `;

function weaknessesOf(test: object): string[] {
  const { verdict, unchecked = [] } = simulate(test, { services }, storeProject({ "api.mjs": API }));
  expect(verdict).toBe("pass");
  return unchecked.map(({ text }) => text);
}

programTest("calls that exit with 0 after only HTTP errors qualify a pass", () => {
  expect(weaknessesOf({ client: bash(get(500)) })).toEqual(["3 of 3 calls ignored an HTTP error such as 500"]);
  expect(weaknessesOf({ client: bash(get(404) + get(200)) })).toEqual([]);
  const report = `echo '<testsuite><testcase name="rejects"/></testsuite>'`;
  expect(weaknessesOf({ client: bash(get(403) + report) })).toEqual([]);
});

programTest("a `check` whose requests were all rejected qualifies a pass", () => {
  expect(weaknessesOf({ check: bash(get(404)) })).toEqual([expect.stringMatching(/only HTTP errors such as 404$/)]);
  expect(weaknessesOf({ check: bash(get(409)) })).toEqual([]);
});

serverTest("a statement that always fails qualifies a script's pass, unless it may test access rights", () => {
  const remarksOn = (settings: object, setup = "true"): string[] => {
    const client = "redis-cli -h cache SET user alice; redis-cli -h cache GET user";
    const scenario = { services: { cache: { redis: { settings } } }, workload: { until: "500ms" } };
    const { verdict, unchecked = [] } = simulate({ setup, client }, scenario);
    expect(verdict).toBe("pass");
    return unchecked.map(({ text }) => text);
  };
  expect(remarksOn({ maxmemory: "1" })).toEqual([expect.stringMatching(/^`SET user.* such as `OOM/)]);
  expect(remarksOn({ requirepass: "secret" })).toEqual([expect.stringContaining("NOAUTH")]);
  expect(remarksOn({ maxmemory: "0" }, "redis-cli -h cache ACL SETUSER default -set")).toEqual([]);
  expect(remarksOn({ maxmemory: "0" })).toEqual([]);
});

serverTest("a Redis setting can be a directive of several words", () => {
  const settings = { user: "reader on >secret ~* +get", "rename-command": 'FLUSHALL ""' };
  const check = bash(`[[ $(redis-cli -h cache ACL USERS) = *reader* && $(redis-cli -h cache FLUSHALL) = *unknown* ]]`);
  expect(simulate({ check }, { services: { cache: { redis: { settings } } } }).verdict).toBe("pass");
});

programTest("a lone `check` that contacts no service qualifies a pass", () => {
  expect(weaknessesOf({ check: "echo ok" })).toEqual(["no command of the test contacted a service"]);
  expect(weaknessesOf({ check: bash(get(200)) })).toEqual([]);
});

programTest("a run that ends while the test waits for a service names that service", () => {
  const slow = { api: { command: "sleep 60" } };
  const folder = storeProject({ "test.mjs": "export const check = () => true;" });
  for (const test of [{ check: "true" }, "./test.mjs"]) {
    const { verdict, warnings } = simulate(undefined, { services: slow, test }, folder);
    expect(verdict).toBe("unknown");
    expect(warnings).toEqual([expect.stringMatching(/^api was still down or not listening when the run ended/)]);
  }
});

programTest("a child that its parent ends with SIGUSR1 is no error", () => {
  const parent = { command: "sleep 9 & sleep 0.1; kill -USR1 $!; wait; sleep 9 & sleep 0.1; kill -KILL $!; sleep 9" };
  const { programErrors = [] } = simulate(undefined, { services: { parent } }).services!;
  expect(programErrors.map(({ message }) => message)).toEqual(["the process `sleep` was killed by SIGKILL"]);
});
