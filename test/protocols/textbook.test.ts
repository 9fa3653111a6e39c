// @module-tag extended
/** Runs every file in protocols/NAME/textbook. Each states the outcome that its source gives. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { examplePath, textbookExamples } from "../../sim/app/load/textbook.node.ts";
import { cases, dated, slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "../cli/cli.ts";
import { runFile } from "./running.ts";

const examples = textbookExamples().map((file) => [file, parse(readFileSync(examplePath(file), "utf8"))] as const);

/** An explicit schedule has no randomness. */
const seeded = examples.filter(([, { schedule }]) => schedule === undefined);

const HELD = { verdict: "pass", unmet: [], skipped: [] };

function outcomeOf(file: string, how: Parameters<typeof runFile>[1]) {
  const { verdict, expectations, remarks = [] } = runFile(`protocols/${file}.yaml`, how);
  const unmet = expectations.filter((one) => one.verdict !== "pass");
  return { verdict, unmet, skipped: remarks.filter(({ kind }) => /^(fault\.|schedule\.|script\.no)/.test(kind)) };
}

test.each(examples)("%s holds", (file, { name, description, catches }) => {
  expect({ name, description }).toEqual({ name: expect.any(String), description: expect.any(String) });
  expect(outcomeOf(file, {})).toEqual(HELD);
  if (catches !== undefined) expect(outcomeOf(file, { mutant: catches }).verdict).toBe("fail");
});

test.each(seeded)("%s holds with other seeds", slow, (file) => {
  for (let nth = 0; nth < cases(2); nth += 1) {
    const seed = dated(2 + nth);
    expect(outcomeOf(file, { seed }), `seed ${seed}`).toEqual(HELD);
  }
});

test("`run` opens an example by its name, and corrects a misspelt one", async () => {
  const cwd = emptyFolder();
  expect((await splitbrain(["run", "raft/textbook/figure-6"], { cwd })).code).toBe(0);
  const { code, stderr } = await splitbrain(["run", "raft/textbook/figure6"], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringContaining("raft/textbook/figure-6")]);
});
