// @module-tag programs
import { expect } from "vitest";
import { untestedEntries } from "../../../sim/campaign/ledger/words.ts";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../async/support.ts";
import { simulator } from "../../services/servers/support.ts";
import { programTest } from "./support.ts";

const create = folders();
const faults = [{ at: "1s", killChild: "api" }];
const POOL = `import os, time
workers = [os.fork() or time.sleep(99) for _ in range(2)]
pid, status = os.wait()
print("worker", workers.index(pid), "got signal", os.WTERMSIG(status), flush=True)
time.sleep(99)`;

programTest(
  "killChild ends the newest worker, and its parent goes on",
  () => {
    const services = { api: { command: "python3 -S pool.py; true" } };
    const result = simulator(create({ "pool.py": POOL }))({ services, faults, duration: "2s" });
    expect(result.lines).toContain("worker 1 got signal 9");
    expect(result.services?.exits).toEqual([]);
  },
  ["python3"],
);

programTest("killChild spares a shell's children, and both a run and a hunt say that it did nothing", async () => {
  const scenario = { version: 1, services: { api: { command: "(sleep 99; true); true" } }, faults, duration: "3s" };
  const cwd = create({ "s.yaml": JSON.stringify(scenario) });
  expect(simulator(cwd)(scenario).warnings).toContain("`killChild` found no worker process on api");
  const { stdout } = await splitbrain(["hunt", "s.yaml", "--runs", "3", "--workers", "1", "--json"], { cwd });
  const [faultEntry, ineffective] = untestedEntries(JSON.parse(stdout).ledger);
  expect(ineffective).toMatchObject({ dimension: "ineffective faults", items: ["killChild"] });
  expect(faultEntry?.items).toEqual(expect.arrayContaining(["diskError", "stop"]));
  expect(faultEntry?.items).not.toContain("crash");
});
