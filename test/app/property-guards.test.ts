/** A protocol that never ends its run cannot hang or abort the test of a property. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { assertProperty } from "../../sim/index.ts";
import { slow } from "../cases.ts";
import { root, splitbrain } from "../cli/cli.ts";
import { folderWith } from "../cli/hunting.ts";

beforeEach(() => void vi.spyOn(console, "warn").mockImplementation(() => undefined));
afterEach(() => void vi.restoreAllMocks());

/** A node sends itself `Rejoined` after a restart, which the hunt's trial runs without faults never reach. */
const moduleWith = (onRejoined: string): string => `export default {
  name: "store",
  boot: () => ({ starts: 0 }),
  durable: ["starts"],
  onStart(state, ctx) {
    state.starts += 1;
    ctx.persist();
    if (state.starts > 1) ctx.send(ctx.self, { type: "Rejoined" });
  },
  onMessage: { Rejoined(state, message, from, ctx) { ${onRejoined} } },
  onTimer: { flush: (state, ctx) => ctx.setTimer("flush", 0) },
  onRequest: {},
};`;

const OPTIONS = { faults: ["crash"], runs: 20, progress: false };

async function rejectionOf(onRejoined: string) {
  const out = folderWith({ "store.mjs": moduleWith(onRejoined) });
  const { default: protocol } = await import(pathToFileURL(join(out, "store.mjs")).href);
  const { message } = await assertProperty(protocol, { ...OPTIONS, out }).catch((error) => error);
  const [, seed, file] = /The run with seed (\d+) is in (.*\.unknown\.yaml)\./.exec(message) ?? [];
  return { out, message: message as string, seed: Number(seed), file: file! };
}

test("a stopped virtual clock ends the property, and the saved scenario stops it again", slow, async () => {
  const { out, message, seed, file } = await rejectionOf('ctx.setTimer("flush", 0);');
  expect(message).toMatch(/1 of \d+ runs? had no verdict \(seed \d+: still running .*timer flush/);
  expect(readFileSync(file, "utf8")).toContain(`seed: ${seed}\n`);

  const { code, stdout } = await splitbrain(["run", file, "--set=protocol=./store.mjs", "--no-trace"], { cwd: out });
  expect(code).toBe(3);
  expect(stdout.replace(/\s+/g, " ")).toMatch(/less than 1ms in 1,000,000 events; .*timer flush/);
});

test("a storm of messages rejects the property before it fills a small heap", () => {
  const storm = "for (const peer of ctx.nodes) for (const copy of [1, 2]) ctx.send(peer, { ...message, copy });";
  const cwd = folderWith({
    "store.mjs": moduleWith(storm),
    "test.mjs": `import { assertProperty } from ${JSON.stringify(pathToFileURL(join(root, ".dist/index.js")).href)};
      import protocol from "./store.mjs";
      await assertProperty(protocol, ${JSON.stringify(OPTIONS)}).catch(({ message }) => console.log(message));`,
  });
  const node = spawnSync(process.execPath, ["--max-old-space-size=100", "test.mjs"], { cwd, encoding: "utf8" });
  expect(node.status, node.stderr).toBe(0);
  expect(node.stdout).toMatch(/seed \d+: .* exceeded 60 MiB of memory.*Rejoined.*store-seed\d+\.unknown\.yaml/);
});
