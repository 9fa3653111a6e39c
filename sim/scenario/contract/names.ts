/** Misspelt names in a contract. A feature that no run can have would silently leave a claim untested. */
import { isRecord } from "../../data/is-record.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { faults } from "../../world/faults/index.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import { operationsOf } from "../workload/operations.ts";
import { FEATURES } from "./features.ts";

const OBSERVED_FEATURES = ["permanentOutage", "brokenLinks", "idleGaps"];
const LONG_FORM = ["within", "maxDelay", "limit", "unless"];

/** By protocol: the names that have been found correct. A hunt asks about the same few in every run. */
const accepted = new WeakMap<AnyProtocol, Set<string>>();

/**
 * The problem with a feature that resembles a known one. Any other unknown name is accepted, because a variant may lack
 * a command or an operation that its base asks about.
 */
export function misspeltFeature(protocol: AnyProtocol, feature: string): string | undefined {
  if (!accepted.has(protocol)) accepted.set(protocol, new Set());
  if (accepted.get(protocol)!.has(feature)) return undefined;

  const declared = Object.keys({ ...faults, ...protocol.commands, ...protocol.swarm?.actions });
  const known = [...FEATURES, ...OBSERVED_FEATURES, ...declared, ...operationsOf(protocol)];
  const suggestion = known.includes(feature) ? "" : didYouMean(feature, known);
  if (suggestion !== "") return `there is no feature \`${feature}\`${suggestion}`;

  accepted.get(protocol)!.add(feature);
  return undefined;
}

/** The problem with the first field that a guarantee's long form does not have. */
export function unknownGuaranteeField(guarantees: object): string | undefined {
  for (const [name, value] of Object.entries(guarantees)) {
    const field = Object.keys(isRecord(value) ? value : {}).find((key) => ![...LONG_FORM, "ifApplies"].includes(key));
    if (field !== undefined) return `\`${name}\` has an unknown field \`${field}\`${didYouMean(field, LONG_FORM)}`;
  }
  return undefined;
}
