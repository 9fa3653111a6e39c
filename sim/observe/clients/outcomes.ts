/**
 * Adds two facts to the result that follow from the scenario, and that a trace's events do not show: which faults
 * recur, and why its settings allow stale reads.
 */
import { listOf } from "../../explain/value.ts";
import type { LiveWorkload, TypedReason } from "../../protocol/live.ts";
import { architectureOf } from "../../runtime/architecture.ts";
import { isLevel } from "../../scenario/format/index.ts";
import { promisesIn } from "../../scenario/contract/guarantees.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { typedReason } from "./obstacles.ts";
import type { Run } from "../../run/run.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

export function observeOutcomes(run: Run): Observer {
  return {
    report() {
      const { scenario } = run;
      const recurring = scenario.world.faults.filter(({ start }) => start.type === "every");
      const recurringFaults = recurring.map(({ name, kind }) => name ?? kind);

      const hasReads = run.observer(observeMetrics).fold.clients.log.names.includes("read");
      const staleness = hasReads ? whyStaleReadsAreAllowed(scenario) : undefined;

      return {
        ...(recurringFaults.length > 0 && { recurringFaults }),
        ...(staleness?.text && { staleReadsAllowed: staleness.text }),
        ...(staleness?.type === "noOverlap" && { staleReadsRule: staleness.general }),
      };
    },
  };
}

/** Undefined if the settings do not allow them, or if the protocol does not say. */
function whyStaleReadsAreAllowed(scenario: Scenario): Partial<TypedReason> | undefined {
  const { protocol, protocolName } = scenario;
  if (architectureOf(protocol) !== undefined) return undefined;

  const guarantees = promisesIn(scenario);
  if (guarantees["linearizable"] === true || guarantees["strictSerializable"] === true) return undefined;

  // An operation can have its own consistency level, such as a read at QUORUM.
  const operations = operationsOf(scenario);
  const hasOperationLevels = operations.some(({ level }) => level !== undefined);

  const declared = declaredReason(scenario, operations);
  if (declared === null) return undefined;
  if (declared !== undefined) {
    // A plain string may come from a hook that ignores the operations' own levels.
    const isPlainString = declared.type === "other";
    return hasOperationLevels && isPlainString ? undefined : declared;
  }

  // A scenario that expects linearizability knows more of its protocol than the protocol declares.
  if (hasOperationLevels || expectsLinearizability(scenario)) return undefined;

  const weakerLevels = Object.keys(guarantees).filter((name) => guarantees[name] === true && isLevel(name));
  if (weakerLevels.length > 0) {
    return { text: `${protocolName} guarantees only ${listOf(weakerLevels.map((name) => `\`${name}\``))}` };
  }
  return guarantees["converged"] ? { text: `${protocolName} guarantees only convergence` } : undefined;
}

/** From the protocol's hook `live.staleReads`. Null: they are not allowed. Undefined: it does not say. */
function declaredReason(
  { protocol, world }: Scenario,
  operations: LiveWorkload["operations"],
): TypedReason | null | undefined {
  const { options = {}, nodes } = world;
  try {
    return typedReason((sink) => protocol.live?.staleReads?.(options, nodes, { ...sink, operations }));
  } catch {
    // A variant may inherit the function, and have other options.
    return undefined;
  }
}

function expectsLinearizability({ expect }: Scenario): boolean {
  return expect.some(
    (expected) => expected.type === "consistency" && expected.level === "linearizable" && expected.holds,
  );
}

/** The kinds of operation that the clients send, once for each consistency level that they use. */
function operationsOf({ world: { workload } }: Scenario): LiveWorkload["operations"] {
  const listed: LiveWorkload["operations"] = workload.script ?? workload.operations;
  return listed.flatMap((operation) => {
    if (operation.level !== undefined) return [operation];

    const { f } = operation;
    const weightByLevel = workload.levels?.[f];
    if (weightByLevel === undefined) return [{ f }];

    const usedLevels = Object.keys(weightByLevel).filter((level) => weightByLevel[level]! > 0);
    return usedLevels.map((level) => ({ f, level }));
  });
}
