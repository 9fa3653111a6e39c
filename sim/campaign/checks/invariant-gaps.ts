/** Accounts for each invariant, by the hooks that the run called. */
import type { CheckGap } from "../../explain/remarks/checks.ts";
import { isUsersCheck, recordOf } from "../../protocol/invariants/check-record.ts";
import { quietTimeOf } from "../../observe/checks/rules/calm.ts";
import type { Run } from "../../run/run.ts";
import { eventHook, unknownHooksOf, type HookUse } from "../../runtime/invariants/hooks.ts";
import type { RunResult } from "../../result/result.ts";
import { formatTime } from "../../text/units.ts";
import { isCutOff } from "../jobs/verdict.ts";
import { isOwnProtocol } from "./ownership.ts";
import { obstacleAtEnd } from "./written.ts";

type Why = Pick<CheckGap, "reason" | "detail">;

export function gapsOfInvariants(run: Run, result: RunResult): CheckGap[] {
  const { protocol, invariants } = run.scenario;
  if (invariants !== "on") {
    const isOwn = protocol.invariants?.some(isUsersCheck) || isOwnProtocol(run.scenario);
    return isOwn || protocol.invariants?.length
      ? [{ name: "invariants", reason: "invariantsOff", ...(isOwn && { isOwn }) }]
      : [];
  }
  return run.world.watch.hooks.flatMap((use) => {
    const { invariant, declared, idle } = use;
    const isOwn = isUsersCheck(invariant);
    const whole = idle.includes("onEnd")
      ? whyNoEnd(run, result)
      : idle.length === declared.length && whyIdle(use, idle);
    // One hook may only collect what another one checks.
    const single = isOwn && declared.length > 1 ? idle.filter((hook) => hook !== "onEnd") : [];
    const all = [
      ...(whole ? [whole] : []),
      ...single.map((hook) => ({ hook, ...whyIdle(use, [hook]) })),
      ...(isOwn && recordOf(invariant).hasIgnoredViolation ? [{ reason: "byzantine" as const }] : []),
      ...(isOwn ? declarationGaps(use) : []),
    ];
    return all.map((why): CheckGap => ({ name: invariant.name, isInvariant: true, ...(isOwn && { isOwn }), ...why }));
  });
}

function declarationGaps({ invariant }: HookUse): Omit<CheckGap, "name">[] {
  const unknown = unknownHooksOf(invariant).map((hook) => ({ hook, reason: "unknownHook" as const }));
  if (invariant.onChange === undefined || !invariant.fields?.length) return unknown;
  return [...unknown, { reason: "fields", detail: String(invariant.fields).replaceAll(",", ", ") }];
}

function whyNoEnd({ scenario, ending }: Run, result: RunResult): Why {
  const reason = isCutOff(result) ? "aborted" : obstacleAtEnd(scenario, ending.lasting.length > 0);
  if (reason !== undefined) return { reason };
  return { reason: "quietTime", detail: formatTime(quietTimeOf(scenario.protocol, scenario.world.options)) };
}

function whyIdle({ invariant }: HookUse, hooks: readonly string[]): Why {
  if (hooks.length === 0) return { reason: "noHook" };
  const events = Object.keys(invariant.onEvent ?? {}).filter((event) => hooks.includes(eventHook(event)));
  if (events.length === hooks.length) return { reason: "noEvent", detail: events.join(" or ") };
  return { reason: "noCall", detail: hooks.map((hook) => `\`${hook}\``).join(" or ") };
}
