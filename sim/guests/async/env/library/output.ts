/** Standard output and standard error. Their lines go to the trace. */
import type { Writable } from "node:stream";
import { host } from "../host.ts";
import { whenIdle } from "../scheduling/loop.ts";
import { onReset } from "../reset.ts";

export type Level = "debug" | "info" | "warn" | "error";

class Output {
  readonly #fd: number;
  readonly #usualLevel: Level;
  #level: Level;
  #partialLine = "";
  #stream: Writable | undefined;

  constructor(fd: number, level: Level) {
    this.#fd = fd;
    this.#usualLevel = this.#level = level;
  }

  /** Created on first use, because streams take a while to load. */
  get stream(): Writable {
    const write = (chunk: Buffer | string, _encoding: string, done: () => void): void => {
      this.write(chunk.toString());
      done();
    };
    if (this.#stream !== undefined) return this.#stream;
    const { Writable } = (require("./stream.ts") as typeof import("./stream.ts")).stream;
    return (this.#stream = Object.assign(new Writable({ write, decodeStrings: false }), { fd: this.#fd }));
  }

  print(level: Level, text: string): void {
    this.#level = level;
    if (this.#stream === undefined) this.write(text);
    else this.#stream.write(text);
    this.#level = this.#usualLevel;
  }

  write(text: string): void {
    this.#partialLine += text;
    if (text.endsWith("\n")) this.#flush();
    else whenIdle(this.#flush);
  }

  readonly #flush = (): void => {
    if (this.#partialLine !== "") host.log(this.#level, this.#partialLine.replace(/\n$/, ""));
    this.#partialLine = "";
  };
}

const standardStreams = () => ({ stdout: new Output(1, "info"), stderr: new Output(2, "warn") });

export const output = standardStreams();
onReset(() => Object.assign(output, standardStreams()));
