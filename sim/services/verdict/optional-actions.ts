/**
 * Excuses the failures of optional actions. A hunt calls the functions in a test's `actions`, but a test may export
 * that name for another purpose. Such a function throws even without faults, which a rerun (the control) shows.
 */
import { withoutFaults } from "../../run/rerun.ts";
import type { Run } from "../../run/run.ts";
import type { Selector } from "../../world/config.ts";
import { controlRun } from "./controls.ts";
import { notesOf, type Failed, type ServicesFacts } from "./facts.ts";

/** The control has only that call, because other actions may have caused the error. */
function throwsAlone({ action, atNs }: Failed, original: Run): boolean {
  const { scenario } = original;
  const fault = scenario.world.faults.find(({ kind, params }) => kind === "action" && params.run === action?.name);
  if (fault === undefined || action === undefined) return false;

  const startNs = Math.min(atNs - original.world.postponement.delayNs, scenario.world.workload.until);
  const start = { type: "at", at: [startNs, startNs] } as const;
  const value: Selector = { type: "node", node: action.node };
  const faultFree = withoutFaults(scenario);
  const world = { ...faultFree.world, faults: [{ ...fault, start, params: { ...fault.params, value } }] };
  const { notes } = controlRun(original, { ...faultFree, world }, { purpose: "search", isSearching: false });
  return notesOf(notes, "failed").some((note) => note.action !== undefined);
}

/** Returns whether it excused any failure. */
export function excuseOptionalActions(original: Run, facts: ServicesFacts): boolean {
  const failure = facts.failure("client");
  if (failure?.action?.isOptional !== true || !throwsAlone(failure, original)) return false;
  for (const note of facts.notesOf("failed")) {
    if (note.action?.isOptional && note.action.name === failure.action.name) facts.excused.add(note);
  }
  // Another action's failure may now be the first.
  excuseOptionalActions(original, facts);
  return true;
}
