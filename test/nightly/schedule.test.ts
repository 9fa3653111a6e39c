import { readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { emptyFolder } from "../cli/cli.ts";
import { runParts } from "./schedule.mjs";

afterEach(() => void vi.restoreAllMocks());

/** Runs `body` as each part. It can use `part`, and `logged()` for the starts and ends so far. */
async function scheduled(parts: string[], body: string) {
  const folder = emptyFolder();
  const [script, log] = [join(folder, "part.cjs"), join(folder, "log")];
  writeFileSync(
    script,
    `const fs = require("node:fs"), part = process.argv.at(-1), log = ${JSON.stringify(log)};
     const logged = () => fs.readFileSync(log, "utf8");
     fs.appendFileSync(log, "+" + part + " ");
     process.on("exit", () => fs.appendFileSync(log, "-" + part + " "));
     ${body}`,
  );
  const results = await runParts(parts, [script]);
  const codes = Object.fromEntries(results.map(({ part, code }) => [part, code]));
  return { codes, order: readFileSync(log, "utf8").trim().split(" ") };
}

test("a part that fails or is killed has failed, and the others still run", async () => {
  const body = `if (part === "killed") process.kill(process.pid, "SIGKILL"); process.exitCode = part === "bad" ? 2 : 0`;
  expect((await scheduled(["killed", "bad", "good"], body)).codes).toEqual({ killed: 1, bad: 2, good: 0 });
});

test.runIf(availableParallelism() > 1)("two parts run at a time, and `outside` runs last and alone", async () => {
  const body = `const wait = () => part === "long" && !logged().includes("-second") && setTimeout(wait, 10); wait();`;
  const { order } = await scheduled(["outside", "long", "first", "second"], body);
  expect(order.filter((step) => step !== "+long").join(" ")).toBe(
    "+first -first +second -second -long +outside -outside",
  );
});

test("each line names its part, including a last line without a line break", async () => {
  const log = vi.spyOn(console, "log").mockReturnValue();
  const error = vi.spyOn(console, "error").mockReturnValue();
  await scheduled(["hunts"], `process.stdout.write("one\\ntwo"); console.error("three");`);
  expect(log.mock.calls.flat()).toEqual(["[hunts] one", "[hunts] two"]);
  expect(error.mock.calls.flat()).toEqual(["[hunts] three"]);
});
