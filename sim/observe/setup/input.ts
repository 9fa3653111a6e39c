/** Warns about settings of the scenario or its protocol that have no effect. */
import { remark } from "../../explain/remarks/remark.ts";
import { checkShown, neverDrawn } from "../../scenario/protocol/drawn.ts";
import { shownBy } from "../replicas/node-views.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";

export const observeInput = (run: Run): Observer => ({
  remarks() {
    return [
      ...(run.scenario.warnings ?? []).map((text) => remark("scenario.input", text)),
      ...(run.options.host?.warnings ?? []).map((text) => remark("host.warning", text)),
    ];
  },
});

export function observeDrawing(run: Run): Observer {
  const shown = (): object[] => shownBy(run.world);
  return {
    start: () => checkShown(run.scenario, shown),
    remarks: () => neverDrawn(run.scenario, shown).map((text) => remark("protocol.neverDrawn", text)),
  };
}
