/** How V8 is to treat a run: it is made for programs that go on for long, and drop little of what they have kept for a while. */
import { setFlagsFromString } from "node:v8";
import { COMPILER_FLAGS } from "../../campaign/workers/engine.ts";

/**
 * Most runs are over in a second or two, of which the compiler takes half. It takes a quarter less where it puts fewer functions into
 * each other, and the run goes on as quickly.
 */
export function expectShortRun(): void {
  setFlagsFromString("--max-inlined-bytecode-size=300");
  setFlagsFromString("--max-inlined-bytecode-size-cumulative=400");
}

/** A hunt probes the protocol and shrinks failures in its main process, which then compiles as a worker does. */
export function expectManyRuns(): void {
  for (const flag of COMPILER_FLAGS) setFlagsFromString(flag);
}

/** A heap may grow threefold before it is cleaned up. A large one is to grow by a third. */
export function expectLargeHeap(): void {
  setFlagsFromString("--heap-growing-percent=33");
}
