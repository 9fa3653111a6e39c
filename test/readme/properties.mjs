/**
 * For `.ci/new-project`: runs the manual's property tests, true and false, with the current folder's packages.
 * With a number as its argument, the true tests have that many runs, and 1,000 steps of walks for each.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";

const PAGES = { readme: "README.md", guide: "scenarios/manual/protocols/invariants.md" };
const INVARIANT = "node.lastApplied <= node.commitIndex";
const BLOCKS = /(?<=^```ts\n)[^]*?(?=^```)/gm;
const [runs] = process.argv.slice(2);

function shortened(source) {
  const walks = `walks: { steps: ${1000 * Number(runs)} }`;
  return source.replace(/(runs|numRuns): \d+/, `$1: ${runs}`).replace('search: "thorough"', `$&, ${walks}`);
}

for (const [name, page] of Object.entries(PAGES)) {
  const blocks = readFileSync(new URL(`../../${page}`, import.meta.url), "utf8").match(BLOCKS);
  const library = name === "guide" ? '"fast-check"' : '"vitest"';
  const source = blocks?.find((block) => block.includes(INVARIANT) && block.includes(library));
  assert.ok(source, `${page} has no test of ${INVARIANT} that imports ${library}`);
  writeFileSync(`${name}.true.test.ts`, runs === undefined ? source : shortened(source));
  writeFileSync(`${name}.false.test.ts`, source.replace(INVARIANT, "node.commitIndex < 1"));
}

const vitest = ["node_modules/vitest/vitest.mjs", "run", "--reporter=json", "--outputFile=results.json"];
spawnSync(process.execPath, vitest, { stdio: ["ignore", "ignore", "inherit"] });
const { testResults } = JSON.parse(readFileSync("results.json", "utf8"));
assert.equal(testResults.length, 2 * Object.keys(PAGES).length);
for (const { name, status, message, assertionResults } of testResults) {
  const said = [message, ...assertionResults.flatMap((test) => test.failureMessages)].join("\n");
  console.log(`${basename(name)}: ${status}`);
  // A crash or a timeout fails a test too, but prints no counterexample.
  if (name.endsWith(".false.test.ts")) assert.match(said, /protocol: raft/);
  else assert.equal(status, "passed", said);
}
