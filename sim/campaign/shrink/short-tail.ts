/**
 * Most of a divergence's run is the wait for its deadline, so it is shrunk with a shorter wait first. A correct protocol
 * may miss that deadline too, so only a scenario that fails at full length is kept.
 */
import { ms } from "../../kernel/time.ts";
import { withinMs } from "../swarm/timeline.ts";
import { readData, timeOf, timeText, without, writeData, type Fields, type ScenarioData } from "./data.ts";
import { isSameFailure } from "./search.ts";
import type { ShrinkOptions, Shrunk } from "./shrink.ts";

/** A run with fewer events is shrunk as it is. */
const MANY_EVENTS = 20_000;
/** The shorter waits to try, as fractions of the deadline. */
const SHARES = [1 / 16, 1 / 4];

const deadlineOf = (data: ScenarioData): number => ms(withinMs((data["expect"] ?? {}) as Fields, "converged"));

/** Without the other checks, and the final reads that they need. */
function withDeadline(data: ScenarioData, withinNs: number): ScenarioData {
  return {
    ...data,
    duration: timeText(timeOf(data["duration"])! - deadlineOf(data) + withinNs),
    ...(data.workload && { workload: without(data.workload, "final") }),
    expect: { converged: { ...Object(Object(data["expect"]).converged), within: timeText(withinNs) } },
  };
}

export async function withShortTailFirst(
  text: string,
  options: ShrinkOptions,
  shrink: (text: string, options: ShrinkOptions) => Promise<Shrunk>,
): Promise<Shrunk> {
  const { attempt, target } = options;
  let best = readData(text);
  const fullNs = target.name === "converged" ? deadlineOf(best) : 0;
  const isMostlyTail = 2 * fullNs > (timeOf(best["duration"]) ?? Infinity);
  if (!isMostlyTail || (await attempt(text)).events < MANY_EVENTS) return shrink(text, options);
  const fails = async (data: ScenarioData) =>
    (await attempt(data)).failures.some((found) => isSameFailure(found, target));
  for (const share of SHARES) {
    const short = withDeadline(best, ms(Math.ceil((share * fullNs) / ms(1))));
    if (!(await fails(short))) break;
    const versions: (() => string)[] = [];
    const shrunk = await shrink(writeData(short), { ...options, onSmaller: (version) => void versions.push(version) });
    const whole = withDeadline(readData(shrunk.text), fullNs);
    if (await fails(whole)) {
      const described = await shrink(writeData(whole), { ...options, mostAttempts: 0 });
      return { ...described, attempts: shrunk.attempts, stoppedBy: shrunk.stoppedBy };
    }
    // Bisects for the last version that still has the bug.
    for (let low = 0, high = versions.length; low < high;) {
      const middle = (low + high) >> 1;
      const version = withDeadline(readData(versions[middle]!()), fullNs);
      if (await fails(version)) {
        best = version;
        low = middle + 1;
      } else high = middle;
    }
    options.onSmaller?.(() => writeData(best));
  }
  return shrink(writeData(best), options);
}
