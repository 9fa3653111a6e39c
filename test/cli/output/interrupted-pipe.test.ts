/** A pipe's blocking mode is shared by all its writers. If a command leaves it off, the next one's output is lost. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { emptyFolder, outcomeOf, program, startProgram } from "../cli.ts";

/** Linux's O_NONBLOCK. */
const NON_BLOCKING = 0o4000;

const PIPELINE = `{
  "$0" "$1" run s.yaml --quiet &
  until ls .splitbrain/*.part >/dev/null 2>&1; do sleep 0.1; done
  kill -TERM $!
  wait $!
  echo "exit $?"
  grep flags /proc/self/fdinfo/1
} | cat`;

test.runIf(process.platform === "linux")("an interrupted run leaves its pipe blocking", async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), "{ protocol: raft, duration: 10h, workload: { rate: 50/s } }");

  const { stdout } = await outcomeOf(startProgram("sh", ["-c", PIPELINE, process.execPath, program], cwd));

  expect(stdout).toContain("exit 143");
  expect(Number.parseInt(/^flags:\s*(\d+)/m.exec(stdout)![1]!, 8) & NON_BLOCKING).toBe(0);
});
