import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { PostMortem } from "../../../sim/app/explain/postmortem.ts";
import { decidedIn } from "../../../sim/explain/chances.ts";
import { Chances } from "../../../viz/edit/chances.ts";
import type { ScenarioTask, TaskAsk } from "../../../viz/edit/tasks.ts";
import { doTask } from "../../../viz/worker/tasks.ts";
import { slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { smallStore } from "../small-store.ts";

const source = smallStore(8);

/** Does what the page's worker does, without a browser. */
function startWorker(): Worker {
  const worker = {
    onmessage: (_: { readonly data: unknown }): void => {},
    postMessage: (ask: TaskAsk<ScenarioTask>): void =>
      queueMicrotask(() => worker.onmessage({ data: structuredClone(doTask(ask)) })),
    terminate: (): void => {},
  };
  return worker as unknown as Worker;
}

test("the replay finds the same chances as the command line, and says the same of them", slow, async () => {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "store.yaml"), source);
  const told = JSON.parse(
    (await splitbrain(["explain", "store.yaml", "--runs", "0", "--chances", "4", "--json"], { cwd })).stdout,
  ) as PostMortem;
  const asked = { scenario: async () => ({ name: "store", source }), digest: told.digest, runs: 4 };
  const chances = new Chances(asked, { startWorker, modulesOf: () => [] }, () => {});
  await chances.goOn();
  expect(chances.problem).toBeUndefined();
  expect(chances.found).toEqual(told.chances);
  expect(decidedIn(chances.found, chances.failed?.turns)).toBe(told.decided);
  expect(told.decided).toMatch(/^The probability of failure rises from \d+% to \d+% between .*, when .*\.$/);

  const other = new Chances({ ...asked, digest: "0" }, { startWorker, modulesOf: () => [] }, () => {});
  await other.goOn();
  expect(other.problem).toMatch(/does not reproduce this trace/);
});
