/** The scenarios of node.test.ts have the same digests in the command line and in a worker thread. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Args } from "../../sim/cli/command.ts";
import { runCommand } from "../../sim/cli/commands/run.ts";
import { openTerminal, type Terminal } from "../../sim/cli/output/terminal.ts";
import { sampled } from "../cases.ts";
import { bundleDigests } from "./bundle.ts";
import { digestsOf } from "./digests.ts";
import { differing, sampleTexts } from "./sample.ts";

const texts = sampleTexts(sampled(10, 2000));
let digests: string[] = [];

beforeAll(() => {
  digests = digestsOf(texts);
});

const folder = mkdtempSync(join(tmpdir(), "splitbrain-test-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const waysToPrint: readonly { readonly [option: string]: unknown }[] = [
  {},
  { json: true },
  { quiet: true },
  { json: true, quiet: true },
  { "log-level": "debug" },
  { "log-level": "none", json: true },
  { quiet: true, "log-level": "info" },
  { "no-color": true },
];

test("run by the command line, with any of --json, --quiet, --log-level and --no-color, each has the same digest", async () => {
  const found: string[] = [];
  for (const [index, text] of texts.entries()) {
    const scenario = join(folder, "generated.yaml");
    writeFileSync(scenario, text);
    let printed = "";
    const terminal: Terminal = { ...openTerminal(true), print: (line) => void (printed += `${line}\n`), say: () => {} };
    const way = waysToPrint[index % waysToPrint.length];
    await runCommand.run(new Args({ scenario, out: join(folder, "out"), verbose: true, ...way }), terminal);
    found.push(/digest"?:? +"?([0-9a-f]{16})\b/.exec(printed)?.[1] ?? printed);
  }
  expect(differing(texts, digests, found)).toEqual([]);
});

test("in a worker thread, and recorded there, each has the same digest", async () => {
  const script = await bundleDigests(
    "node",
    `const { workerData, parentPort } = require("node:worker_threads"); parentPort.postMessage(digestsOf(workerData, true));`,
  );
  const found = await new Promise<string[]>((resolve, reject) => {
    const worker = new Worker(`(() => {${script}\n})()`, { eval: true, workerData: texts });
    worker.once("message", resolve);
    worker.once("error", reject);
  });
  expect(differing(texts, digests, found)).toEqual([]);
});
