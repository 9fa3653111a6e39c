/** Validates `experiment.capacity`, which searches for the highest request rate that a configuration sustains. */
import type { Reader } from "../reading/reader.ts";
import { variedPaths } from "./vary.ts";

/** The name under which that rate is reported. It is not a metric, because a single run does not have it. */
export const CAPACITY = "capacity";

/** Rates in operations per second. `between` is the range to search. */
export interface CapacityKeys {
  readonly between: readonly [number, number];
  readonly target?: number | undefined;
}

export function checkCapacity({ between }: CapacityKeys, reader: Reader): void {
  if (reader.keyAt("services") ?? reader.keyAt("compose")) {
    reader.report(
      reader.spotOf("experiment.capacity"),
      "`capacity` does not apply to services, whose code takes no simulated CPU time",
    );
  }
  if (between.length !== 2 || !(between[0] > 0 && between[0] < between[1])) {
    reader.report(
      reader.spotOf("experiment.capacity.between"),
      "expected a lower and a higher rate",
      "for example [100/s, 50000/s]",
    );
  }
  if (variedPaths(reader.document).some(({ path, bases }) => path === "workload.rate" || bases?.has("workload.rate"))) {
    reader.report(
      reader.spotOf("experiment.capacity"),
      "`capacity` sets `workload.rate`, so `vary` and `cells` cannot",
    );
  }
}

export const writtenCapacity = ({ between, target }: CapacityKeys): object => ({
  between: between.map((rate) => `${rate}/s`),
  ...(target !== undefined && { target: `${target}/s` }),
});
