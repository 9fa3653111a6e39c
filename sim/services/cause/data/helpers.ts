/**
 * Finds the user's shared helpers, so that a report can name the line that called them. If `db.ts:10` sends a SELECT
 * for `orders.ts:5` and an UPDATE for `orders.ts:9`, it is a helper. Frames are `file:line`, the innermost first, and
 * a request's `shape` is its text without the values.
 */
import type { Recording } from "./recorder.ts";

const fileOf = (frame: string): string => frame.replace(/:\d+$/, "");

/** The lines that send different things for different callers. */
export function helpersIn({ works }: Recording): Set<string> {
  const uses = new Map<string, { shapes: Set<string>; callers: Set<string> }>();
  for (const { shape, origin } of works.flatMap(({ exchanges }) => exchanges)) {
    for (const [depth, frame] of (origin?.frames ?? []).entries()) {
      const use = uses.get(frame) ?? { shapes: new Set(), callers: new Set() };
      uses.set(frame, use);
      use.shapes.add(shape);
      // The outermost frame has "" as its caller.
      use.callers.add(origin?.frames[depth + 1] ?? "");
    }
  }

  const helpers = new Set(
    [...uses].flatMap(([frame, { shapes, callers }]) => (shapes.size > 1 && callers.size > 1 ? [frame] : [])),
  );

  // In a short run, a helper that wraps another in its file may have only one caller, so the rule above misses it. A
  // line that calls a helper in its own file is therefore a helper too, if each of its callers is in another file and
  // sends only one shape. The loop also visits the helpers that it adds.
  for (const inner of helpers) {
    for (const frame of uses.get(inner)?.callers ?? []) {
      const isOutsideCallSite = (caller: string): boolean =>
        fileOf(caller) !== fileOf(frame) && uses.get(caller)?.shapes.size === 1;
      // Only the frame "" has no entry. The fallback keeps `every` from passing on an empty list.
      const callers = [...(uses.get(frame)?.callers ?? [""])];
      if (fileOf(frame) === fileOf(inner) && callers.every(isOutsideCallSite)) helpers.add(frame);
    }
  }
  return helpers;
}
