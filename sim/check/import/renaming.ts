/** Implements `--rename`, which maps a harness's operation names to the checker's. */
import { HistoryError, type HistoryProblem } from "../history.ts";
import type { Format, Rename } from "./format.ts";

export class Renaming {
  readonly #names: ReadonlyMap<string, string>;
  readonly #file: string;
  readonly #seen = new Set<string>();

  constructor({ rename, file }: { readonly rename: ReadonlyMap<string, string>; readonly file: string }) {
    this.#names = rename;
    this.#file = file;
  }

  /** Undefined if nothing is renamed. Throws a {@link HistoryError} if the format has fixed operation names. */
  begin({ name, renames = false }: Format): Rename | undefined {
    if (this.#names.size === 0) return undefined;
    if (!renames) {
      throw new HistoryError(
        [
          {
            line: 1,
            column: 1,
            message: `the ${name} format has fixed operation names, so --rename does not apply`,
          },
        ],
        this.#file,
      );
    }
    return (f) => {
      this.#seen.add(f);
      return this.#names.get(f) ?? f;
    };
  }

  warnings(): HistoryProblem[] {
    const unused = [...this.#names.keys()].filter((name) => !this.#seen.has(name));
    return unused.map((name) => ({
      line: 1,
      column: 1,
      message: `cannot rename ${name}: the history has no such operation; its operations are ${[...this.#seen].join(", ")}`,
    }));
  }
}
