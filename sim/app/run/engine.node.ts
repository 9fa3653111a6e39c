/** How V8 is to treat a run: it is made for programs that go on for long, and drop little of what they have kept for a while. */
import { setFlagsFromString } from "node:v8";
import { COMPILER_FLAGS } from "../../campaign/workers/engine.ts";

/**
 * Most runs last a second or two, of which the compiler takes half. So a command compiles as its workers do.
 * Call it before the first run: V8 aborts if the limit on inlining falls while its background compiler is inlining.
 */
export function expectShortRuns(): void {
  for (const flag of COMPILER_FLAGS) setFlagsFromString(flag);
}

/** A heap may grow threefold before it is cleaned up. A large one is to grow by a third. */
export function expectLargeHeap(): void {
  setFlagsFromString("--heap-growing-percent=33");
}
