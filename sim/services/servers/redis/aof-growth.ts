/** Notices writes in the append-only file of an instance that rewrites it, as a replica does after each full sync. */
import { builtin } from "../../../platform/machine.ts";

export class AofGrowth {
  readonly isOnDemand = true;
  readonly #folder: string;
  #file: string | undefined;
  #size = 0;

  constructor(data: string) {
    this.#folder = `${data}/appendonlydir`;
    this.noteGrowth();
  }

  /** True if the file has grown since the last call. */
  noteGrowth(): boolean {
    const before = this.#size;
    const size = this.#sizeOfFile();
    if (size === undefined) this.#findFile();
    this.#size = size ?? this.#sizeOfFile() ?? 0;
    return size !== undefined && size > before;
  }

  #findFile(): void {
    const { existsSync, readFileSync } = builtin("fs");
    const manifest = `${this.#folder}/appendonly.aof.manifest`;
    this.#file = existsSync(manifest)
      ? readFileSync(manifest, "utf8")
          .match(/\S+\.incr\.aof/g)
          ?.at(-1)
      : undefined;
  }

  #sizeOfFile(): number | undefined {
    if (this.#file === undefined) return undefined;
    return builtin("fs").statSync(`${this.#folder}/${this.#file}`, { throwIfNoEntry: false })?.size;
  }
}
