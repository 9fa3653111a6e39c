/**
 * Finds the *gaps* of a run's invariants: the reasons why a pass does not show that an invariant was checked.
 *
 * A hook is a callback of an invariant, such as `onChange`, `onEnd` or a handler in `onEvent`. It is *idle* if the run
 * never called it. An invariant has a gap if its `onEnd` was idle, or all of its hooks were. An invariant that the
 * user wrote (`isOwn`) also has one for each other idle hook, and for problems in its declaration. For example, a
 * handler for an event that was never emitted gives the reason `noEvent`.
 */
import { impairmentsAtEnd } from "../../observe/cluster/liveness/observer.ts";
import type { CheckGap } from "../../explain/remarks/checks.ts";
import { isUsersCheck, recordOf } from "../../protocol/invariants/check-record.ts";
import { quietTimeOf } from "../../observe/checks/rules/calm.ts";
import type { Run } from "../../run/run.ts";
import { eventHook, unknownHooksOf, type HookUse } from "../../runtime/invariants/hooks.ts";
import type { RunResult } from "../../result/result.ts";
import { formatTime } from "../../text/units.ts";
import { isCutOff } from "../jobs/verdict.ts";
import { obstacleAtEnd } from "./written.ts";
import { isOwnProtocol } from "../../scenario/contract/guarantees.ts";

type GapCause = Pick<CheckGap, "reason" | "detail">;

export function gapsOfInvariants(run: Run, result: RunResult): CheckGap[] {
  const { protocol, invariants } = run.scenario;
  if (invariants !== "on") {
    const isOwn = protocol.invariants?.some(isUsersCheck) || isOwnProtocol(run.scenario);
    if (!isOwn && !protocol.invariants?.length) return [];
    return [{ name: "invariants", reason: "invariantsOff", ...(isOwn && { isOwn }) }];
  }

  return run.world.watch.hooks.flatMap((use) => {
    const { invariant, declared, idle } = use;
    const isOwn = isUsersCheck(invariant);

    let whyUnchecked: GapCause | undefined;
    if (idle.includes("onEnd")) whyUnchecked = whyNoEnd(run, result);
    else if (idle.length === declared.length) whyUnchecked = whyIdle(use, idle);

    const causes: Omit<CheckGap, "name">[] = whyUnchecked ? [whyUnchecked] : [];
    if (isOwn) {
      // Each idle hook matters, because one hook may only collect what another one checks.
      const idleHooks = declared.length > 1 ? idle.filter((hook) => hook !== "onEnd") : [];
      causes.push(...idleHooks.map((hook) => ({ hook, ...whyIdle(use, [hook]) })));
      // In a run with Byzantine nodes, a violation was ignored although it also named a correct node.
      if (recordOf(invariant).hasIgnoredViolation) causes.push({ reason: "byzantine" });
      causes.push(...declarationGaps(use));
    }
    return causes.map((cause): CheckGap => ({
      name: invariant.name,
      isInvariant: true,
      ...(isOwn && { isOwn }),
      ...cause,
    }));
  });
}

/** Hooks with unknown names, and an `onChange` that watches only some fields. */
function declarationGaps({ invariant }: HookUse): Omit<CheckGap, "name">[] {
  const unknown = unknownHooksOf(invariant).map((hook) => ({ hook, reason: "unknownHook" as const }));
  if (invariant.onChange === undefined || !invariant.fields?.length) return unknown;
  return [...unknown, { reason: "fields", detail: String(invariant.fields).replaceAll(",", ", ") }];
}

/**
 * Why `onEnd` was not called: the run was aborted, or it ended in an unsuitable state, such as with a node
 * still down. Otherwise it lacked the protocol's quiet time, the fault-free period needed before the end.
 */
function whyNoEnd(run: Run, result: RunResult): GapCause {
  const { scenario } = run;
  const reason = isCutOff(result) ? "aborted" : obstacleAtEnd(scenario, impairmentsAtEnd(run).length > 0);
  if (reason !== undefined) return { reason };
  return { reason: "quietTime", detail: formatTime(quietTimeOf(scenario.protocol, scenario.world.options)) };
}

function whyIdle({ invariant }: HookUse, hooks: readonly string[]): GapCause {
  if (hooks.length === 0) return { reason: "noHook" };
  const events = Object.keys(invariant.onEvent ?? {}).filter((event) => hooks.includes(eventHook(event)));
  if (events.length === hooks.length) return { reason: "noEvent", detail: events.join(" or ") };
  return { reason: "noCall", detail: hooks.map((hook) => `\`${hook}\``).join(" or ") };
}
