/** The simulator's end of `native/supervisor/probes.c`: further processes in an instance, as `docker exec` starts them. */
import type { Operation, Report } from "./messages.ts";

export type Variables = { readonly [name: string]: string };

/** `status` is as `wait` reports it, and `output` is the end of both outputs. */
export interface ExecutionResult {
  readonly status: number;
  readonly output: string;
}

export interface ExecutionRequest {
  readonly argv: readonly string[];
  /** Added to the first process's. */
  readonly env?: Variables | undefined;
  /** Without it, its standard input is empty. */
  readonly hasInput?: boolean;
  readonly onOutput?: (bytes: Buffer) => void;
  /** Without it, standard error is a part of the output. */
  readonly onErrors?: (bytes: Buffer) => void;
  readonly onExit: (result: ExecutionResult) => void;
}

export const assignments = (env: Variables): string[] => Object.entries(env).map((entry) => entry.join("="));

const TAIL_BYTES = 1_024;
const PIPE_BYTES = 65_536;
const STDERR = 2;

/** Whatever is asked of it takes effect when its boot next settles. */
export class Execution {
  /** Whether a thread waits to read its standard input, directly or in `poll`. */
  isWaitingForInput = false;
  readonly #id: number;
  readonly #request: ExecutionRequest;
  readonly #send: (operation: Operation) => void;
  #tail: Buffer = Buffer.alloc(0);
  #input: Buffer = Buffer.alloc(0);
  #isWriting = false;
  #isInputEnded = false;

  constructor(id: number, request: ExecutionRequest, send: (operation: Operation) => void) {
    this.#id = id;
    this.#request = request;
    this.#send = send;
  }

  /** The input for which its pipe had no room yet. */
  get backlogBytes(): number {
    return this.#input.length;
  }

  write(bytes: Buffer): void {
    this.#input = Buffer.concat([this.#input, bytes]);
    this.#flush();
  }

  endInput(): void {
    this.#isInputEnded = true;
    this.#flush();
  }

  /** With `session`, the processes that it has started get the signal too. */
  signal(signal: number, target: "process" | "session" = "process"): void {
    this.#send({ kind: "killProbe", id: this.#id, values: [signal, target === "session"] });
  }

  onReport({ kind, values: [value], bytes }: Report): void {
    const { onOutput, onErrors, onExit } = this.#request;
    if (kind === "probed") onExit({ status: value, output: String(this.#tail) });
    else if (kind === "probeOutput") {
      this.#tail = Buffer.concat([this.#tail, bytes]).subarray(-TAIL_BYTES);
      (value === STDERR ? onErrors : onOutput)?.(bytes);
    } else if (kind === "probeTook") [this.#input, this.#isWriting] = [this.#input.subarray(value), false];
    else {
      this.isWaitingForInput = value !== 0;
      if (this.isWaitingForInput || this.#input.length === 0) this.#flush();
    }
  }

  /** Offers the backlog again, for a reader whose wait cannot be seen. */
  retryInput(): void {
    if (this.#input.length > 0) this.#flush();
  }

  /** No data is the end of the input. */
  #flush(): void {
    if (this.#isWriting || (this.#input.length === 0 && !this.#isInputEnded)) return;
    [this.#isWriting, this.isWaitingForInput] = [true, false];
    this.#send({ kind: "probeInput", id: this.#id, data: this.#input.subarray(0, PIPE_BYTES) });
  }
}

export class Executions {
  readonly #running = new Map<number, Execution>();
  readonly #send: (operation: Operation) => void;
  #lastId = 0;

  constructor(send: (operation: Operation) => void) {
    this.#send = send;
  }

  start(request: ExecutionRequest, env: Variables): Execution {
    const { argv, hasInput = false, onErrors } = request;
    const id = (this.#lastId += 1);
    const data = [argv[0] ?? "", ...argv, ...assignments({ ...env, ...request.env })];
    this.#send({ kind: "probe", id, values: [1 + argv.length, hasInput, onErrors !== undefined], data });
    const execution = new Execution(id, request, this.#send);
    this.#running.set(id, execution);
    return execution;
  }

  /** Returns whether the report was about one of them. */
  onReport(report: Report): boolean {
    const { kind, id } = report;
    if (kind !== "probed" && kind !== "probeOutput" && kind !== "probeTook" && kind !== "probeWaits") return false;
    const execution = this.#running.get(id);
    if (kind === "probed") this.#running.delete(id);
    execution?.onReport(report);
    return true;
  }
}
