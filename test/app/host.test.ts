/** The jobs of `sim/app` on files in memory, and with a worker in this thread. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { explain } from "../../sim/app/explain/explain.ts";
import { hunt } from "../../sim/app/hunt/hunt.ts";
import { planScenarioHunt } from "../../sim/app/hunt/scenario-plan.ts";
import { shrink } from "../../sim/app/hunt/shrink.node.ts";
import { loadSource } from "../../sim/app/load/load-scenario.node.ts";
import { serialExecutor } from "../../sim/campaign/jobs/executor.ts";
import { run } from "../../sim/index.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { slow } from "../cases.ts";
import { folderWith } from "../cli/hunting.ts";

function inMemory() {
  const stored = new Map<string, any>();
  const jobs: number[] = [];
  const beginTrace = (path: string) => {
    const chunks: Uint8Array[] = [];
    const write = (bytes: Uint8Array) => void chunks.push(bytes.slice());
    return { write, finish: () => stored.set(path, Buffer.concat(chunks)), abort() {} };
  };
  const files = {
    prepare: () => () => {},
    freeName: (base: string) => base,
    read: (path: string) => stored.get(path),
    write: (path: string, text: string) => void stored.set(path, text),
    discard: (path: string) => void stored.delete(path),
    beginTrace,
    beginRun(folder: string, name: string) {
      const trace = join(folder, `${name}.trace`);
      return { ...beginTrace(trace), trace, history: "" };
    },
    openTrace: (path: string) => ({ trace: readTrace(stored.get(path)), close() {} }),
    readJournal: () => undefined,
    openJournal(path: string, header: object) {
      stored.set(path, [header]);
      return { path, write: (entry: object) => void stored.get(path).push(entry), close() {} };
    },
  };
  function workers(plan: any) {
    const here = serialExecutor(plan, { protocols });
    return { ...here, run: (job: any) => (jobs.push(job.seed), here.run(job)) };
  }
  return { stored, jobs, host: { files, workers } };
}

const caller = { progress() {}, note() {}, warn() {}, onInterrupt: () => () => {}, deferInterrupts: () => () => {} };
const options = { seed: undefined, mutant: undefined, overrides: [], budget: undefined, mostEvents: 1e6 };
const limits = { runs: 5, timeMs: Infinity, workers: 1, memoryMiB: Infinity, stallMs: 60_000, command: [] };

/** A replica answers reads before it has the others' updates. */
const text = JSON.stringify({
  version: 1,
  protocol: "crdt-g-counter",
  nodes: 2,
  duration: "500ms",
  network: { latency: "100ms" },
  workload: { clients: 2, rate: "40/s", keys: { count: 1 } },
  expect: { linearizable: true },
});

test("hunt, shrink and explain use only the files and the workers that they are given", slow, async () => {
  const { stored, jobs, host } = inMemory();
  const folder = join(folderWith({}), "out");
  const settings = { ...options, ...limits, host, folder, out: folder } as never;
  const source = { text, file: "stale.yaml", folder: ".", slug: "stale" };
  const loaded = await loadSource(source, options);

  const hunted = await hunt(planScenarioHunt(source, loaded, options), settings, caller);
  const [found] = hunted.failures;
  expect([hunted.verdict, found!.name]).toEqual(["fail", "linearizable"]);
  expect(jobs).toContain(found!.seed);
  expect(stored.get(join(folder, "stale-seed1.hunt.jsonl")).at(-1)).toMatchObject({ end: true, by: "failure" });
  const again = run(stored.get(found!.scenario));
  expect([again.verdict, again.digest]).toEqual(["fail", readTrace(stored.get(found!.trace)).footer.digest]);

  const original = await loadSource({ ...source, text: stored.get(found!.originalScenario!) }, options);
  const { before, failure } = await shrink(original, "stale.yaml", settings, caller);
  expect(failure.operations).toBeLessThan(before.operations);
  expect(run(stored.get(failure.scenario)).verdict).toBe("fail");

  const load = () => loadSource({ ...source, text: stored.get(failure.scenario) }, options);
  const effort = { files: host.files, folder, budget: { ...options, ...limits }, runs: 0, chances: 0 };
  expect(await explain(failure.trace, load, effort, caller)).toMatchObject({ verdict: "fail" });
  expect(await explain("stale.yaml", load, effort, caller)).toMatchObject({ verdict: "fail" });
  expect(existsSync(folder)).toBe(false);
});
