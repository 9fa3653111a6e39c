/** Checks what a test module exports. A misspelt name would be a check that never runs. */
import { closest, didYouMean } from "../../scenario/reading/diagnostics.ts";
import type { Cluster } from "../../scenario/services/config.ts";

/** The `typeof` of each export. */
export type Exports = { readonly [name: string]: string };

const KNOWN: Exports = {
  setup: "function",
  client: "function",
  check: "function",
  operations: "object",
  leader: "function",
};
/** `leader` is left out, because `loader`, `reader` and `header` are likelier helpers than misspellings. */
const STAGES = ["setup", "client", "check"];
const LIST = "A test exports `setup`, `client` or `operations`, `check` and `leader`.";

export const helpersIn = (exports: Exports): string[] =>
  Object.keys(exports).filter((name) => exports[name] === "function" && !Object.hasOwn(KNOWN, name));

/** Beside `client` or `check`, an `operations` or a `leader` that the scenario does not use is the test's own affair. */
export function withoutUnrelated(exports: Exports, cluster: Cluster | undefined): Exports {
  if (cluster?.hasOperations === true || !("client" in exports || "check" in exports)) return exports;
  const isUnrelated = (name: string): boolean =>
    name === "operations" || (name === "leader" && (cluster?.hasLeader !== true || exports[name] !== "function"));
  return Object.fromEntries(Object.entries(exports).filter(([name]) => !isUnrelated(name)));
}

type Problem = readonly [message: string, hint: string];

const notFound = (name: string): Problem => [
  `the test's \`${name}\` was not found when the scenario was read`,
  `Declare it with \`export const ${name} = …\`, and connect to services in \`setup\`, not at the top level.`,
];

function problemWithOperations(exports: Exports, cluster: Cluster | undefined): Problem | undefined {
  if ((exports["model"] ?? "string") !== "string")
    return ["the test's `model` is not a name", "For a model of your own, put its path in the scenario's `model`."];
  return cluster?.hasOperations === true ? undefined : notFound("operations");
}

export function problemWithExports(exports: Exports, cluster: Cluster | undefined): Problem | undefined {
  if (exports["leader"] === "function" && cluster?.hasLeader !== true) return notFound("leader");
  for (const [name, type] of Object.entries(exports))
    if (Object.hasOwn(KNOWN, name) && type !== KNOWN[name])
      return [`the test's export \`${name}\` has the type ${type}, not ${KNOWN[name]}`, LIST];
  const missing = STAGES.filter((stage) => !(stage in exports) && !(stage === "client" && "operations" in exports));
  const misspelt = helpersIn(exports).find((name) => closest(name, missing) !== undefined);
  if (misspelt !== undefined)
    return [
      `the test exports \`${misspelt}\`, which would never be called${didYouMean(misspelt, missing)}`,
      `${LIST} If this is a helper, rename it or remove \`export\`.`,
    ];
  if ("operations" in exports) return problemWithOperations(exports, cluster);
  if ("client" in exports || "check" in exports) return undefined;
  return [
    "the test exports neither `client` nor `check` nor `operations`",
    "Export at least one: export async function client({ id, iteration }) { … }",
  ];
}
