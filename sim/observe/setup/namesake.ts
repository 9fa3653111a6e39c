/** Says that the user's module has taken the place of the preset that the scenario names. */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";

export const namesakeRemarks = ({ namesake }: Scenario): Remark[] =>
  namesake === undefined
    ? []
    : [
        remark(namesake.isUnloaded ? "protocol.unloaded" : "protocol.namesake", namesake.preset, {
          module: namesake.module,
        }),
      ];

export const observeNamesake = (run: Run): Observer => ({ remarks: () => namesakeRemarks(run.scenario) });
