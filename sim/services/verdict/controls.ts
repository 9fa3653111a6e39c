/** A test can also stop succeeding by itself, for example once its tickets are sold out. Only another run shows that. */
import { advanceToEnd, withoutFaults } from "../../run/rerun.ts";
import type { Run, RunOptions } from "../../run/run.ts";
import type { Judgement } from "../../run/subject.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { RECOVERS } from "../../scenario/services/config.ts";
import type { ServicesFacts } from "./facts.ts";
import { WRONG_REPLIES } from "./recovery/verdict.ts";
import { isSuite, REPEAT } from "./test-commands.ts";

/** The result of one expectation in another run. */
function resultIn(original: Run, scenario: Scenario, options: RunOptions, wanted: string) {
  const { result } = original.rerun(scenario, { ...options, isSearching: true }, (run) => advanceToEnd(run, Infinity));
  return result.expectations.find(({ name }) => name === wanted);
}

/** Whether further calls succeed after the same workload, without faults, final reads and expectations. */
function succeedsWithoutFaults(original: Run): boolean {
  const { world } = original.scenario;
  const options = { ...world.options, checkFromNs: world.workload.until };
  const calm = withoutFaults(original.scenario, { options, workload: { ...world.workload, final: undefined } });
  const unchecked = { ...calm, expect: [], sometimes: undefined, monitoring: undefined, stop: undefined };
  return resultIn(original, unchecked, { lean: true, isControl: true }, RECOVERS) !== undefined;
}

export function withControls({ expectations, notAsked }: Judgement, original: Run, facts: ServicesFacts): Judgement {
  const failed = (wanted: string) => expectations.find(({ name, verdict }) => name === wanted && verdict === "fail");
  // A failure after faults shows nothing if repeating the suite is enough to cause one.
  const isInDoubt = isSuite(facts) && failed("check") && facts.calls.firstFaultNs !== Infinity;
  const repeat = isInDoubt && resultIn(original, withoutFaults(original.scenario), {}, REPEAT);
  const all = repeat ? [repeat, ...expectations.filter(({ name }) => !/^(client|check)$/.test(name))] : expectations;
  const recovery = failed(RECOVERS);
  if (recovery === undefined) return { expectations: all, notAsked };
  const [others, reason] = [all.filter((one) => one !== recovery), "the last calls also fail in a run without faults"];
  if (!succeedsWithoutFaults(original)) return { expectations: others, notAsked: [{ name: RECOVERS, reason }] };
  // A stuck service comes first, because it explains the other failures. With wrong replies, those say more.
  const known = others.filter(({ verdict }) => verdict !== "unknown");
  return { expectations: recovery.symptom === WRONG_REPLIES ? [...known, recovery] : [recovery, ...known], notAsked };
}
