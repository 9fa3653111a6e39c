/** The scenario of a run, as its reader would have it in a file. */
import { withoutNameLine } from "../../sim/text/name-line.ts";
import type { TraceHeader } from "../../sim/trace/event.ts";
import type { ScenarioText } from "../model/wire.ts";

/**
 * The text includes the run's seed. A random schedule stays unexpanded, because the same seed generates the same
 * faults.
 */
export function textOfRun({
  scenario: name,
  source,
  undrawn = source,
  seed,
}: Pick<TraceHeader, "scenario" | "source" | "undrawn" | "seed">): ScenarioText {
  return { name, source: withSeed(withoutNameLine(name, undrawn), seed) };
}

/** The seed that a scenario has where it says nothing. */
const USUAL = 1;

/** Changes nothing but that line, so that the rest stays as it was written. */
export function withSeed(source: string, seed: number): string {
  const written = /^seed:[ \t]*(\d+)/m.exec(source);
  if (Number(written?.[1] ?? USUAL) === seed) return source;
  if (written !== null) return source.replace(written[0], `seed: ${seed}`);
  return source.replace(/^protocol:.*$/m, (line) => `${line}\nseed: ${seed}`);
}
