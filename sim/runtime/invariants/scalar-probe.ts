/**
 * Confirms that an invariant reads a field of a number or a string. In `helper(node.values).some((item) => item.sum)`,
 * the source does not show whether the helper returns the map's numbers, or records that it has made from them. So a
 * temporary getter on the scalar's prototype detects the read.
 *
 * For a read of `sum` on a number, `suspect` registers the path. `watch` then defines `Number.prototype.sum` during an
 * evaluation, and the path is `confirmed` if that getter runs.
 */
import type { Path } from "../../data/readable/path.ts";

/**
 * Changing a built-in prototype discards optimized code. So after this many evaluations, only the 32nd, 64th… are
 * watched.
 */
const WATCHED = 16;

const isPowerOfTwo = (count: number): boolean => (count & (count - 1)) === 0;

export class ScalarProbe {
  readonly confirmed: Set<Path>;
  /** By the field's path: the prototype of the scalar. */
  readonly #suspects: Map<Path, object>;
  #evaluations: number;

  constructor(original?: ScalarProbe) {
    this.confirmed = new Set(original?.confirmed);
    this.#suspects = new Map(original && original.#suspects);
    this.#evaluations = original ? original.#evaluations : 0;
  }

  suspect(path: Path, scalar: unknown): void {
    if (!this.confirmed.has(path)) this.#suspects.set(path, Object.getPrototypeOf(scalar));
  }

  watch<Result>(evaluate: () => Result): Result {
    if (this.#suspects.size === 0) return evaluate();
    this.#evaluations += 1;
    if (this.#evaluations > WATCHED && !isPowerOfTwo(this.#evaluations)) return evaluate();
    const suspects = [...this.#suspects];
    for (const [path, prototype] of suspects) {
      Reflect.defineProperty(prototype, path.steps.at(-1)!, { configurable: true, get: () => this.#confirm(path) });
    }
    try {
      return evaluate();
    } finally {
      for (const [path, prototype] of suspects) Reflect.deleteProperty(prototype, path.steps.at(-1)!);
    }
  }

  #confirm(path: Path): void {
    this.confirmed.add(path);
    this.#suspects.delete(path);
  }
}
