/** Runs the beginning of a scenario, and reports anything other than a verdict or an input error. */
import { protocols } from "../../protocols/index.ts";
import { InputError } from "../../sim/scenario/reading/diagnostics.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { startRun } from "../runs.ts";

export interface Attempt {
  readonly wasRejected: boolean;
  /** An internal error, a handler that threw, or a run in which virtual time stands still. */
  readonly defect?: string | undefined;
}

export function attempt(scenario: object, steps: number): Attempt {
  try {
    const text = JSON.stringify({ version: 2, ...scenario });
    const run = startRun(
      parseScenario(text, {
        file: "-",
        protocols: (name) => protocols[name],
        protocolNames: [],
        bundled: Object.values(protocols),
      }),
    );
    run.advance(steps / 2);
    const halfwayNs = run.virtualTimeNs;
    const isStuck = run.advance(steps / 2) && !run.isOver && run.virtualTimeNs === halfwayNs;
    const thrown = run.finish().result.violations.find(({ invariant }) => invariant === "handlers return");
    return { wasRejected: false, defect: thrown?.message ?? (isStuck ? "virtual time stands still" : undefined) };
  } catch (error) {
    return error instanceof InputError ? { wasRejected: true } : { wasRejected: false, defect: String(error) };
  }
}
