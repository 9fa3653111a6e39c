/**
 * Checks what a test module exports, once it has loaded in a run. A misspelt name, such as `chek`, would be a check
 * that never runs.
 *
 * `cluster` is set for a replicated store. It says whether the test's `operations` and `leader` were detected earlier,
 * when the scenario was read (see test-interface.ts). The run cannot use one that was not.
 */
import { filterEntries } from "../../data/records.ts";
import { closest, didYouMean } from "../../scenario/reading/diagnostics.ts";
import type { Cluster } from "../../scenario/services/config.ts";

/** The `typeof` of each export. */
export type Exports = { readonly [name: string]: string };

const EXPECTED_TYPES: Exports = {
  setup: "function",
  client: "function",
  check: "function",
  operations: "object",
  leader: "function",
};
/** `leader` is left out, because `loader`, `reader` and `header` are likelier helpers than misspellings. */
const STAGES = ["setup", "client", "check"];
const EXPORTS_HINT = "A test exports `setup`, `client` or `operations`, `check` and `leader`.";

/** The exported functions that Splitbrain does not call. */
export const helpersIn = (exports: Exports): string[] =>
  Object.keys(exports).filter((name) => exports[name] === "function" && !Object.hasOwn(EXPECTED_TYPES, name));

/**
 * A test with `client` or `check` may export helpers that happen to be named `operations` or `leader`. This drops them,
 * unless they were detected as part of a cluster's interface.
 */
export function withoutUnrelated(exports: Exports, cluster: Cluster | undefined): Exports {
  const isPlainTest = "client" in exports || "check" in exports;
  if (cluster?.hasOperations === true || !isPlainTest) return exports;

  const usesLeader = cluster?.hasLeader === true && exports["leader"] === "function";
  const isUnrelated = (name: string): boolean => name === "operations" || (name === "leader" && !usesLeader);
  return filterEntries(exports, (name) => !isUnrelated(name));
}

type Problem = readonly [message: string, hint: string];

const notFound = (name: string): Problem => [
  `the test's \`${name}\` was not found when the scenario was read`,
  `Declare it with \`export const ${name} = …\`, and connect to services in \`setup\`, not at the top level.`,
];

/** For a test that exports `operations`: its `model` must be a name, and the export must have been detected. */
function problemWithOperations(exports: Exports, cluster: Cluster | undefined): Problem | undefined {
  if ((exports["model"] ?? "string") !== "string") {
    return ["the test's `model` is not a name", "For a model of your own, put its path in the scenario's `model`."];
  }
  return cluster?.hasOperations === true ? undefined : notFound("operations");
}

/** The first problem with the exports. `cluster` has what was detected in the test when the scenario was read. */
export function problemWithExports(exports: Exports, cluster: Cluster | undefined): Problem | undefined {
  if (exports["leader"] === "function" && cluster?.hasLeader !== true) return notFound("leader");
  for (const [name, type] of Object.entries(exports)) {
    if (Object.hasOwn(EXPECTED_TYPES, name) && type !== EXPECTED_TYPES[name]) {
      return [`the test's export \`${name}\` has the type ${type}, not ${EXPECTED_TYPES[name]}`, EXPORTS_HINT];
    }
  }

  const isProvided = (stage: string): boolean => stage in exports || (stage === "client" && "operations" in exports);
  const missing = STAGES.filter((stage) => !isProvided(stage));
  const misspelt = helpersIn(exports).find((name) => closest(name, missing) !== undefined);
  if (misspelt !== undefined) {
    return [
      `the test exports \`${misspelt}\`, which would never be called${didYouMean(misspelt, missing)}`,
      `${EXPORTS_HINT} If this is a helper, rename it or remove \`export\`.`,
    ];
  }

  if ("operations" in exports) return problemWithOperations(exports, cluster);
  if ("client" in exports || "check" in exports) return undefined;
  return [
    "the test exports neither `client` nor `check` nor `operations`",
    "Export at least one: export async function client({ id, iteration }) { … }",
  ];
}
