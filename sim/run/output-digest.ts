/** A hash of what real programs print. A run's digest covers only its events, so it misses output that varies. */
import { Digest } from "../data/digest.ts";
import { commandOf } from "../runtime/process.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { realKinds } from "../scenario/services/kinds.ts";
import type { Annotation, TraceSink } from "../trace/event.ts";

export const hasRealPrograms = ({ deployment, protocol }: Scenario): boolean =>
  deployment?.services.some(({ kind }) => realKinds.includes(kind)) === true ||
  typeof deployment?.test === "object" ||
  commandOf(protocol) !== undefined;

const encoder = new TextEncoder();

export class OutputDigest implements TraceSink {
  readonly takesAnnotations = "lines";
  readonly takesRoutine = false;
  readonly #digest = new Digest();

  event(): void {}

  annotation(annotation: Annotation): void {
    if (annotation.type === "log") this.#digest.update(encoder.encode(`${annotation.node} ${annotation.text}\n`));
  }

  hex(): string {
    return this.#digest.hex();
  }
}
