/** Connects the world to the convergence checker: one checker for a protocol, or one for each of its parts. */
import { KeyAgreement, type Copies } from "../../../check/agreement.ts";
import { Convergence } from "../../../check/convergence.ts";
import type { Verdict } from "../../../check/verdict.ts";
import type { AnyProtocol } from "../../../protocol.ts";
import { comparedParts } from "../../../protocol/parts.ts";
import type { WorldOptions } from "../../../world/world.ts";

export type ConvergenceCheck = Pick<
  Convergence,
  "convergedAt" | "isDiverged" | "uncompared" | "timeToConverge" | "verdict"
>;

interface Wiring {
  readonly convergence: ConvergenceCheck;
  readonly told: WorldOptions;
}

/** Replicas are compared until `untilNs`. */
export function convergenceOf(protocol: AnyProtocol, nodes: number, untilNs: number): Wiring {
  const parts = comparedParts(protocol).map(([part, one]) => ({ part, ...convergenceOf(one, nodes, untilNs) }));
  if (parts.length > 0)
    return { convergence: ofAll(parts), told: { parts: parts.map(({ part, told }) => ({ ...told, part })) } };
  const isByKey = [protocol, ...Object.values(protocol.versions ?? {})].some(({ holds }) => holds !== undefined);
  if (isByKey) {
    const convergence = new Convergence<Copies>(nodes, new KeyAgreement(nodes));
    return { convergence, told: { onCopies: (...shown) => void (shown[0] < untilNs && convergence.show(...shown)) } };
  }
  const convergence = new Convergence(nodes);
  return { convergence, told: { onReplicated: (...shown) => void (shown[0] < untilNs && convergence.show(...shown)) } };
}

/** With a reason, the time is a lower bound. `endNs`: when the replicas were last compared. */
export function convergenceTime(check: ConvergenceCheck, settledNs: number, endNs: number): [number | null, string?] {
  if (!check.isDiverged || endNs <= settledNs) return [check.timeToConverge(settledNs)];
  return [endNs - settledNs, "the replicas had not converged when the run ended"];
}

/** The system has converged when its last part has. */
function ofAll(parts: readonly (Wiring & { readonly part: string })[]): ConvergenceCheck {
  return {
    get convergedAt() {
      const times = parts.map(({ convergence }) => convergence.convergedAt);
      return times.includes(null) ? null : Math.max(...(times as number[]));
    },
    get isDiverged() {
      return parts.some(({ convergence }) => convergence.isDiverged);
    },
    get uncompared() {
      const each = parts.flatMap(({ part, convergence }) => convergence.uncompared.map((one) => ({ ...one, part })));
      return each.filter(({ keys }) => keys === "all").length === parts.length ? [{ keys: "all" as const }] : each;
    },
    timeToConverge(settledNs) {
      const times = parts.map(({ convergence }) => convergence.timeToConverge(settledNs));
      const known = times.filter((time) => time !== null);
      return this.convergedAt !== null && known.length > 0 ? Math.max(...known) : null;
    },
    verdict(...[settledNs, withinNs, endNs, names, format, find]) {
      const verdicts = parts.map(({ part, convergence }): Verdict => {
        const verdict = convergence.verdict(settledNs, withinNs, endNs, names, format, (key, inner) =>
          find?.(key, inner ?? part),
        );
        const failure = verdict.failure && { ...verdict.failure, symptom: `${verdict.failure.symptom} in ${part}` };
        return { ...verdict, detail: `in the part ${part}, ${verdict.detail}`, failure };
      });
      const failed = verdicts.find(({ verdict }) => verdict !== "pass");
      if (failed !== undefined || verdicts.length === 1) return failed ?? (verdicts[0] as Verdict);
      return {
        ...(verdicts[0] as Verdict),
        detail: `the replicas of each of the ${parts.length} parts agreed at the end`,
      };
    },
  };
}
