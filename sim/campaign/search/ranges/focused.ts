/** A focused run sends many of the protocol's commands, and uses the smallest values of its options. */
import { freeCommands } from "../../swarm/faults/actions.ts";
import { lacksClients } from "../../swarm/focused.ts";
import type { Generation } from "../../swarm/generate.ts";
import { optionFactors } from "../../swarm/options.ts";
import { generationOf } from "../../swarm/plan.ts";
import { unkeptSetting } from "../../walks/cluster.ts";
import { generatedWith, type Range } from "./range.ts";

/** If only its options would differ, the range uses one of so many turns. */
const OPTIONS_EVERY = 4;

/** Whether a focused run differs in more than its options: the protocol has commands, or has no clients. */
const hasOwnFocus = ({ protocol }: Generation): boolean => lacksClients(protocol) || freeCommands(protocol).length > 0;

/** Whether the hunt may set some option to a smallest value. */
const hasSizes = ({ protocol, tolerated, defaultOptions }: Generation): boolean =>
  !defaultOptions && optionFactors(protocol, tolerated !== false).some(({ smallest }) => smallest !== undefined);

export const focused: Range = {
  name: "focused",
  title: "focused runs",
  steps: 2_000,
  tapers: true,

  applies({ plan, protocols }) {
    // `--no-walks` turns focused runs off too.
    if (plan.swarm === undefined || plan.walks === undefined) return false;

    const generation = generationOf(plan, protocols);
    // Like a plain walk, a focused run chooses its own workload, network and faults.
    if (unkeptSetting(generation.stated) !== undefined) return false;
    if (generation.faultLengthMs !== undefined) return false;

    return hasOwnFocus(generation) || hasSizes(generation);
  },

  *propose({ seed, number }) {
    const differsOnlyInOptions = !hasOwnFocus(generationOf(seed.plan, seed.protocols));
    if (differsOnlyInOptions && number % OPTIONS_EVERY !== 0) return;

    // The durations keep their real ratios. With the smallest value of each, a failure would be costly to confirm with
    // the real timing, and would rarely recur there.
    const proposal = generatedWith(seed, { additional: "focused", hasRealTiming: true });
    yield { ...proposal, isFull: true, countsAs: { name: "focused", cause: { additional: "focused" } } };
  },
};
