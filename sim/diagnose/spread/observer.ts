/**
 * If `converged` is violated, adds a sentence to that expectation on which write a replica missed. A write's "spread"
 * is how it travelled between the replicas. Finding it takes another run, so this observer serves only reports.
 */
import { divergenceQuery } from "../../explain/spread/model.ts";
import { spreadSentence } from "../../explain/spread/words.ts";
import type { Run } from "../../run/run.ts";
import { spreadOf, WriteHistory } from "./index.ts";
import type { Observer } from "../../run/observer.ts";

export function observeSpread(run: Run): Observer | undefined {
  if (run.options.host !== undefined) return undefined;
  return {
    explain(result) {
      const query = run.isOver ? divergenceQuery(result.expectations) : undefined;
      const history = query && WriteHistory.of(run.scenario, result.events);
      const spread = history && spreadOf(history, query);
      if (spread === undefined) return result;
      const missedWrite = `${spreadSentence(spread)}.`;
      const expectations = result.expectations.map((expectation) =>
        expectation.name === "converged" ? { ...expectation, missedWrite } : expectation,
      );
      return { ...result, expectations };
    },
  };
}
