/** The facts that a report opens with. They come last, because they use the remarks and the control runs. */
import { hasFacts } from "./basis.ts";
import { Conditions } from "./conditions.ts";
import { findFacts } from "./index.ts";
import { FactWatch } from "./watch.ts";
import { headerOf } from "../../run/header.ts";
import type { Run } from "../../run/run.ts";
import { observeDisruptions } from "../clients/disruptions.ts";
import { observeMetrics } from "../metrics.ts";
import type { Observer } from "../../run/observer.ts";

export function observeFacts(run: Run): Observer | undefined {
  if (!hasFacts(run)) return undefined;

  const { scenario } = run;
  const conditions = new Conditions(run);
  const watch = new FactWatch(headerOf(scenario), scenario.protocol);
  return {
    sinks: [conditions, watch],
    explain(result) {
      const { log } = run.observer(observeMetrics).fold.clients;
      const { found, healthy } = run.observer(observeDisruptions)!.findings();
      const disrupted = found.map(({ rows }, at) => ({ rows, disruption: result.disruptions![at]! }));
      return { ...result, facts: findFacts({ run, result, log, disrupted, healthy, conditions, watch }) };
    },
  };
}
