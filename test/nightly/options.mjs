/** The nightly's options. `.ci/run` reads them before it installs anything, so this file imports no package. */
import { parseArgs } from "node:util";
import { NIGHTLY_PARTS, PARTS, TEST_PARTS } from "./parts.mjs";

const MS_PER_DAY = 86_400_000;

const usage = `npm run nightly -- [--runs N] [--seed N] [--nodes LIST|none] [--node PATH]… [--no-browser]
  [--references LIST|all|none] [--cases N] [--parts LIST] [--files PATH]… [--minutes N] [--results DIR]
  [--vitest=FLAG]…`;

export function optionsOf(args) {
  /** @satisfies {NonNullable<import("node:util").ParseArgsConfig["options"]>} */
  const options = {
    runs: { type: "string", default: "200" },
    seed: { type: "string", default: String(Math.floor(Date.now() / MS_PER_DAY)) },
    nodes: { type: "string", default: "20.19.0,20,22,24" },
    node: { type: "string", multiple: true, default: [] },
    "no-browser": { type: "boolean", default: false },
    references: { type: "string", default: "all" },
    cases: { type: "string", default: "2" },
    parts: { type: "string", default: NIGHTLY_PARTS.join(",") },
    files: { type: "string", multiple: true, default: [] },
    minutes: { type: "string" },
    results: { type: "string" },
    vitest: { type: "string", multiple: true, default: [] },
    help: { type: "boolean", short: "h", default: false },
  };
  try {
    const { values: given } = parseArgs({ args, options });
    if (given.help) end(0, usage);
    for (const name of ["runs", "seed", "cases"])
      if (!/^\d{1,15}$/.test(given[name])) end(2, `error: --${name} takes a whole number, not ${given[name]}`);
    if (given.minutes !== undefined && !/^\d{1,4}(\.\d+)?$/.test(given.minutes))
      end(2, `error: --minutes takes a number below 10000, not ${given.minutes}`);
    if (Number(given.runs) === 0) end(2, "error: --runs takes at least 1");
    if (Number(given.cases) === 1) end(2, "error: --cases takes 0, or at least 2, because 1 skips the slow tests");
    if (given.vitest.some((flag) => flag.startsWith("--reporter")))
      end(2, "error: --vitest=--reporter would replace the reporter that stores the results");
    const unknown = given.parts.split(",").find((part) => !PARTS.includes(part));
    if (unknown !== undefined) end(2, `error: --parts takes ${PARTS.join(", ")}, not ${unknown}`);
    return given;
  } catch (error) {
    return end(2, `error: ${error instanceof Error ? error.message : error}\n  ${usage}`);
  }
}

/** @returns {never} */
export function end(code, text) {
  (code === 0 ? console.log : console.error)(text);
  process.exit(code);
}

/** The parts that the options leave. */
export function partsOf({ parts, cases, references }) {
  const isLeftOut = (part) =>
    TEST_PARTS.includes(part) ? cases === "0" : part === "references" && references === "none";
  const chosen = PARTS.filter((part) => parts.split(",").includes(part) && !isLeftOut(part));
  return chosen.length > 0 ? chosen : end(2, "error: these options leave no part to run");
}
