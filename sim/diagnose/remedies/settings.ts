/** Other settings as remedies: the values that the scenario varies, and the timeouts that an outage may wait for. */
import { ifValid } from "../../campaign/long-faults/scenarios.ts";
import { formatTime } from "../../explain/index.ts";
import { lengthOf } from "../../metrics/outages/outage.ts";
import type { Shape } from "../../protocol.ts";
import { load } from "../../scenario/load.ts";
import { hasValidOptions } from "../../scenario/protocol/validate.ts";
import type { Change } from "./scaling.ts";
import type { Trials } from "./trial.ts";
import { isProgram } from "../../runtime/program.ts";

/** Each other value in `experiment.vary`, one at a time. */
export function variedSettings({ loaded: { scenario, registry } }: Trials): Change[] {
  const source = { text: scenario.source, file: scenario.file, protocols: registry };
  return (scenario.experiment?.axes ?? []).flatMap(({ path, values, override = values[0]?.text }) =>
    values
      .filter(({ label, text }) => text !== override && label !== override)
      .flatMap(({ label, text, overrides = [{ path, value: text }] }) => {
        const changed = ifValid(() => load(source, { overrides, seed: scenario.world.seed, mutant: scenario.mutant }));
        return changed ? { what: `with ${path.replace(/^options\./, "")}=${label}`, scenario: changed } : [];
      }),
  );
}

const UNIT_NS = { ms: 1e6, s: 1e9 };
const MOST_TIMEOUTS = 3;
/** An outage can wait for several periods of a timer, or for the rest of one that began before the fault. */
const MOST_PERIODS = 10;
const LEAST_SHARE = 0.25;

/** How far a timeout is from the longest outage's length. Undefined if the outage cannot have waited for it. */
function distanceOf(timeoutNs: number, { outages = [] }: Trials["before"]): number | undefined {
  const periods = outages.reduce((most, outage) => Math.max(most, lengthOf(outage)), 0) / timeoutNs;
  return periods >= LEAST_SHARE && periods <= MOST_PERIODS ? Math.abs(Math.log(periods)) : undefined;
}

/** Halves each of the durations that are nearest to the longest outage. The rerun shows whether it was waited for. */
export function shorterTimeouts({ loaded: { scenario }, before }: Trials): Change[] {
  const { protocol, world } = scenario;
  const candidates = Object.entries<Shape>(protocol.options ?? {}).flatMap(([name, { type }]) => {
    // A preset's timeout is a number in the real system's unit.
    const unit = type === "integer" ? protocol.preset?.settings.units[name] : undefined;
    if (type !== "duration" && type !== "durationRange" && unit === undefined) return [];
    const ends = [world.options[name]].flat().map(Number);
    const distance = distanceOf(Math.max(...ends) * (unit ? UNIT_NS[unit] : 1), before);
    const halves = ends.map((end) => Math.round(end / 2));
    const changed = { ...world, options: { ...world.options, [name]: type === "durationRange" ? halves : halves[0] } };
    if (distance === undefined || !hasValidOptions(protocol, changed)) return [];
    const what = `with ${name}=${[...new Set(halves)].map((half) => (unit ? half : formatTime(half))).join("..")}`;
    return { distance, change: { what, scenario: { ...scenario, world: changed } } };
  });
  const changes = candidates
    .sort((a, b) => a.distance - b.distance)
    .slice(0, MOST_TIMEOUTS)
    .map(({ change }) => change);
  const { enabled, after } = world.workload.retry;
  const isRetried = enabled && !isProgram(protocol.client) && distanceOf(after, before) !== undefined;
  return isRetried && changes[0] ? [...changes, withEarlierRetries(changes[0])] : changes;
}

/** Clients that wait for the old leader do not notice an earlier election. */
function withEarlierRetries({ what, scenario }: Change): Change {
  const { workload } = scenario.world;
  const retry = { ...workload.retry, after: Math.round(workload.retry.after / 2) };
  return {
    what: `${what} and workload.retry.after=${formatTime(retry.after)}`,
    scenario: { ...scenario, world: { ...scenario.world, workload: { ...workload, retry } } },
  };
}
