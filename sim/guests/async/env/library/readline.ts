/** `node:readline`, for reading a stream line by line. There is no terminal. */
import type { Readable } from "node:stream";
import { EventEmitter, on } from "./events.ts";
import { withRefused } from "../host.ts";
import { TextDecoder } from "./text.ts";

export class Interface extends EventEmitter {
  readonly input: Readable;
  closed = false;
  readonly #decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  #partialLine = "";
  #sawReturn = false;

  constructor(options: any) {
    super();
    this.input = options.input ?? options;
    this.input.on("data", this.#onData).on("end", this.#onEnd).on("error", this.#onError).resume();
    options.signal?.addEventListener("abort", () => this.close());
  }

  readonly #onData = (chunk: string | Uint8Array): void => {
    const text = typeof chunk === "string" ? chunk : this.#decoder.decode(chunk, { stream: true });
    const lines = (this.#partialLine + (this.#sawReturn ? text.replace(/^\n/, "") : text)).split(/\r\n|\n|\r/);
    this.#sawReturn = text.endsWith("\r");
    this.#partialLine = lines.pop() as string;
    for (const line of lines) this.emit("line", line);
  };

  readonly #onEnd = (): void => {
    if (this.#partialLine !== "") this.emit("line", this.#partialLine);
    this.close();
  };

  readonly #onError = (error: Error): void => void this.emit("error", error);

  pause(): this {
    this.input.pause();
    return this;
  }

  resume(): this {
    this.input.resume();
    return this;
  }

  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.input.off("data", this.#onData).off("end", this.#onEnd).off("error", this.#onError).pause();
    this.emit("close");
  }

  [Symbol.asyncIterator](): AsyncIterator<string> {
    const lines = on(this, "line", { close: ["close"] });
    return (async function* () {
      for await (const [line] of lines) yield line;
    })();
  }
}

withRefused(
  Interface.prototype,
  "readline.Interface",
  "getCursorPos getPrompt prompt question setPrompt write",
  "A node has no terminal.",
);

const promises = { Interface, createInterface: (options: unknown) => new Interface(options) };

export const readline = { ...promises, promises };
