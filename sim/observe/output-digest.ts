/** A hash of what real programs print. A run's digest covers only its events, so it misses output that varies. */
import { Digest } from "../data/digest.ts";
import type { Annotation, TraceSink } from "../trace/event.ts";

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
