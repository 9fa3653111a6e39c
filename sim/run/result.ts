/** Assembles a run's result from the reports and remarks of its observers. */
import { formatTime } from "../explain/index.ts";
import { remarkFields } from "../explain/remarks/fields.ts";
import { appliesTo } from "../explain/remarks/remark.ts";
import { verdictOf } from "../scenario/outcome/expectations.ts";
import { RESULT_REVISION, type RunResult } from "../result/result.ts";
import type { Run } from "./run.ts";
import type { Judgement } from "./observer.ts";

export function resultOf(run: Run, { expectations, notAsked }: Judgement): RunResult {
  const { scenario, world, options, observers, givenUp } = run;
  const verdict = verdictOf(expectations);
  // The empty fields are placeholders that are filled in later. `notAsked` lists the checks that were skipped.
  const result: RunResult = {
    version: 1,
    revision: RESULT_REVISION,
    scenario: scenario.name,
    protocol: scenario.protocolName,
    mutant: scenario.mutant,
    seed: scenario.world.seed,
    ...(options.host && { host: "real" }),
    verdict,
    digest: "",
    events: world.events,
    virtualTime: formatTime(world.now),
    virtualTimeNs: world.now,
    wallTimeMs: 0,
    ...(givenUp !== undefined ? { givenUp } : !run.isOver && { interrupted: true }),
    ...(run.isStopped && { stopped: scenario.stop?.event }),
    expectations,
    ...(notAsked.length > 0 && { notAsked }),
    violations: [],
    faults: [],
    metrics: {},
    files: {},
  };
  for (const observer of observers) Object.assign(result, observer.report?.({ verdict, expectations, notAsked }));
  // Some remarks apply only to a scenario that a user wrote, and not to one that a hunt generated.
  const scope = options.isGenerated === true ? "generated" : "written";
  const remarks = observers.flatMap((observer) => observer.remarks?.(result) ?? []);
  return { ...result, ...remarkFields(remarks.filter((remark) => appliesTo(scope, remark))) };
}
