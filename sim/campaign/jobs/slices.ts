/** Runs a search that calls a protocol's handlers outside the simulator, under the same guards as a run. */
import { withoutMachine } from "../../platform/guard.ts";
import type { Guard } from "../../run/drive.ts";

const SLICE_MS = 100;

/** `whereabouts` gets the last value that was yielded. */
export function inSlices<Progress, Result>(
  search: Generator<Progress, Result>,
  guard: Guard | undefined,
  whereabouts: (progress: Progress | undefined) => string,
): Result {
  const now = performance.now.bind(performance);
  let progress: Progress | undefined;
  const slice = (): { readonly value: Result } | undefined => {
    for (const endMs = now() + SLICE_MS; now() < endMs;) {
      const next = search.next();
      if (next.done === true) return next;
      progress = next.value;
    }
    return undefined;
  };
  const guarded = (): ReturnType<typeof slice> => withoutMachine(slice);
  for (;;) {
    const result = guard === undefined ? guarded() : guard(guarded, () => whereabouts(progress));
    if (result !== undefined) return result.value;
  }
}
