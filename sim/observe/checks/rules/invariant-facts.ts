/** What the check `invariants` rests on, at the end of a run and in a live cluster. */
import type { AnyProtocol } from "../../../protocol.ts";
import type { InvariantEvidence } from "../../../runtime/invariants/evidence.ts";
import type { Facts } from "../../../scenario/outcome/expectations.ts";
import { declaredFields, declaresField, namesField } from "../../../scenario/protocol/state-type.ts";
import type { World } from "../../../world/world.ts";
import type { ArchitectureChecks } from "../../architecture/architecture-checks.ts";

export type InvariantFacts = Pick<Facts, "invariants" | "violations" | "unsettled" | "protocolName"> & {
  readonly ownInvariants: readonly InvariantEvidence[];
};

/** `skipped`: why no `onEnd` was called. `follows` is an architecture's main check, so it cannot pass then. */
export function invariantFacts(
  world: World,
  follows: ArchitectureChecks | undefined,
  skipped?: string,
): InvariantFacts {
  const followed = follows?.evidence() ?? [];
  return {
    invariants: world.protocol.invariants?.length ?? 0,
    violations: world.watch.violations,
    ownInvariants: [
      ...world.watch.evidence.map((evidence) => withDeclaredFields(evidence, world.protocol)),
      ...followed,
    ],
    protocolName: world.protocol.name,
    unsettled: follows?.names.length && skipped !== undefined ? { check: follows.key, reason: skipped } : undefined,
  };
}

/** A declared field is no misspelling, even if no node had it in this run. A pattern counts for the names it fits. */
export function withDeclaredFields(found: InvariantEvidence, protocol: AnyProtocol): InvariantEvidence {
  const doubtfulReads = found.doubtfulReads?.map((read) => {
    const { isUnknownField, ...doubt } = read;
    return isUnknownField && declaresField(protocol, read.path) ? doubt : read;
  });
  const evidence = { ...found, ...(doubtfulReads && { doubtfulReads }) };
  if (evidence.stateFields === undefined) return evidence;

  const declared = declaredFields(protocol);
  const literal = declared.filter((name) => !/\b(N|NAME)\b/.test(name));
  const fitting = evidence.missingFields.filter((field) => declared.some((name) => namesField(name, field)));
  return { ...evidence, stateFields: [...new Set([...evidence.stateFields, ...literal, ...fitting])] };
}
