/** The errors in a protocol's contract. Each would otherwise leave a claim unchecked. */
import type { AnyProtocol } from "../../protocol.ts";
import type { PartMistake } from "../protocol/protocol-parts.ts";
import { readPromises, usualPromises, withDefaults } from "./guarantees.ts";
import { misspeltFeature, unknownGuaranteeField } from "./names.ts";
import { excludedFeatures } from "./assumptions.ts";

/** By the name of a declaration that does not exist: what to write instead. */
const REPLACEMENTS = {
  "swarm.guarantees":
    'Write promisesWith: (options, { nodes, uses }) => ({ linearizable: !uses("skew") }). ' +
    "For a check that holds only in generated runs, write swarm: { plan: () => ({ expect: (run) => ({ … }) }) }.",
  "swarm.exemptions":
    'Write promises: { linearizable: { unless: (run) => run.uses("skew") && "leases need accurate clocks" } }.',
  "swarm.tolerates.down":
    "Hunts leave nodes down wherever `staysLive` allows it. Remove `down`, and write staysLive: withMajority.",
  convergesWithin: "Write promisesWith: (options, { nodes }) => ({ converged: { within: NANOSECONDS } }).",
};

/** The protocol may be invalid in any other way. */
export function removedDeclarations(protocol: AnyProtocol): PartMistake[] {
  const { guarantees, exemptions } = Object(protocol.swarm);
  const { convergesWithin } = Object(protocol);
  const declared = {
    "swarm.guarantees": guarantees,
    "swarm.exemptions": exemptions,
    "swarm.tolerates.down": toleratedDown(protocol),
    convergesWithin,
  };

  return Object.entries(REPLACEMENTS).flatMap(([name, hint]) => {
    if (Reflect.get(declared, name) === undefined) return [];
    return { message: `\`${name}\` was removed in 0.20`, hint, about: name.split(".").at(-1) };
  });
}

function toleratedDown(protocol: AnyProtocol): unknown {
  try {
    const setup = { nodes: ["n1", "n2", "n3"], options: withDefaults(protocol, {}), rules: protocol.rules };
    return Object(protocol.swarm?.tolerates?.(setup)).down;
  } catch {
    // It needs a cluster of its own kind. `toleranceOf` rejects the field once it has one.
    return undefined;
  }
}

/** A misspelt guarantee would never be checked, and a misspelt assumption never kept. */
export function wrongContract(protocol: AnyProtocol): PartMistake[] {
  const misspelt = [excludedFeatures(protocol)]
    .flat()
    .flatMap((feature) => misspeltFeature(protocol, String(feature)) ?? []);
  const hint = "It lists what the protocol does not survive.";
  const wrongFeatures = misspelt.map((problem) => ({
    message: `in the protocol's \`swarm.without\`: ${problem}`,
    hint,
  }));
  return [...wrongPromises(protocol), ...wrongFeatures];
}

function wrongPromises(protocol: AnyProtocol): PartMistake[] {
  if (protocol.promises === undefined) return [];

  const promises = usualPromises(protocol);
  const unknownField = unknownGuaranteeField(promises);
  const problems = unknownField
    ? [{ message: unknownField, hint: undefined }]
    : readPromises(protocol, promises).reader.diagnostics;
  return problems.map(({ message, hint = "`promises` takes the same keys as a scenario's `expect`." }) => ({
    message: `in the protocol's \`promises\`: ${message}`,
    hint,
    about: "promises",
  }));
}
