/** Runs a scenario twice, and finds the first system call or line of output in which the runs differ. */
import type { Scenario } from "../../../scenario/scenario.ts";
import type { Annotation } from "../../../trace/event.ts";
import { outsiders } from "../../../world/endpoints.ts";
import type { TracedCall } from "../../../runtime/program-settings.ts";
import { driveToEnd } from "../../../run/drive.ts";
import { OBSERVERS } from "../../../observe/index.ts";

export type Step = { readonly instance: string } & ({ readonly call: TracedCall } | { readonly line: string });

export type Divergence =
  /** A step is undefined if that run had ended. */
  | { readonly kind: "found"; readonly first: Step | undefined; readonly second: Step | undefined }
  | { readonly kind: "none" }
  | { readonly kind: "beyondLimit"; readonly limit: number };

/** The first run's steps are kept, at about 150 bytes each. */
const MAX_STEPS = 2_000_000;
const STEPS_PER_CHUNK = 4096;

/** Runs the scenario, and reports each system call and line of output. */
function record(scenario: Scenario, onStep: (step: Step) => void): void {
  const names = [...scenario.world.nodes, ...outsiders(scenario.world)];
  const annotation = (note: Annotation): void => {
    if (note.type === "log") onStep({ instance: names[note.node] ?? "", line: note.text });
  };
  const programs = { traceCalls: (instance: string) => (call: TracedCall) => onStep({ instance, call }) };
  driveToEnd(scenario, OBSERVERS, {
    purpose: "control",
    programs,
    sinks: [{ event() {}, annotation, takesAnnotations: "lines" }],
  });
}

/** A queue of lines. It joins them into long strings, which take less memory. */
class LineQueue {
  readonly #chunks: string[] = [];
  #newest: string[] = [];
  /** In reverse order. */
  #oldest: string[] = [];

  push(line: string): void {
    if (this.#newest.push(line) === STEPS_PER_CHUNK) this.#chunks.push(this.#newest.splice(0).join("\n"));
  }

  shift(): string | undefined {
    if (this.#oldest.length === 0) {
      this.#oldest = (this.#chunks.shift()?.split("\n") ?? this.#newest.splice(0)).toReversed();
    }
    return this.#oldest.pop();
  }
}

export function findDivergence(scenario: Scenario): Divergence {
  const expected = new LineQueue();
  let kept = 0;
  let compared = 0;
  record(scenario, (step) => {
    kept += 1;
    if (kept <= MAX_STEPS) expected.push(JSON.stringify(step));
  });

  let found: Divergence | undefined;
  const compare = (second: Step | undefined): void => {
    if (found !== undefined) return;
    compared += 1;
    if (compared > MAX_STEPS) {
      found = { kind: "beyondLimit", limit: MAX_STEPS };
      return;
    }
    const first = expected.shift();
    if (first !== JSON.stringify(second)) found = { kind: "found", first: first && JSON.parse(first), second };
  };
  record(scenario, compare);
  // Detects a second run that ended early.
  compare(undefined);
  return found ?? { kind: "none" };
}
