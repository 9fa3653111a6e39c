/** The nightly installs the libraries, and hunts each bug that README.md lists. */
import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect } from "vitest";
import { isNightly } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folders } from "../guests/async/support.ts";
import { serverTest } from "../guests/servers/support.ts";
import { read } from "../house/source.ts";

const commands = [...read("test/libraries/README.md").matchAll(/`(hunt [\w-]+\.yaml[^`]*)`/g)].map(
  ([, text = ""]) => text,
);
const cwd = folders()();

describe.runIf(isNightly)("published libraries", () => {
  beforeAll(() => {
    cpSync(fileURLToPath(new URL(".", import.meta.url)), cwd, { recursive: true });
    execFileSync("npm", ["install", "--ignore-scripts", "--legacy-peer-deps", "--no-audit"], { cwd });
  }, 900_000);

  serverTest("redis, drizzle and pg-boss reach their servers", async () => {
    expect((await splitbrain(["run", "clients.yaml"], { cwd })).code).toBe(0);
  });

  for (const command of commands) {
    serverTest(`${command} fails`, async () => {
      const { stdout } = await splitbrain([...command.split(" "), "--time", "10m", "--json"], { cwd });
      expect(JSON.parse(stdout).failures).toMatchObject([{ reproduced: true }]);
    });
  }
});
