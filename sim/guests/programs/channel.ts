/**
 * The channel on which one boot of a real program reports assertions, state, operations and fault points, as lines of
 * JSON. It joins each process's writes into lines, and passes each parsed record on. There are two paths: ours, and
 * that of Antithesis's SDKs (`isOfSdk`). The program's end is `native/shim/inspect/assertions.c`.
 *
 * A fault point is a named place in the program for which a fault can wait. Its thread waits there until `release`.
 */
import type { AssertionSink, Instance } from "../contract/kind.ts";
import type { Boot } from "./boot.ts";
import type { Report } from "./messages.ts";
import { parseJson, readRecord } from "../contract/records.ts";

const CHANNEL_FOLDER = "/proc/splitbrain";
const MAX_LINE_LENGTH = 1_000_000;

export const channelVariables = {
  SPLITBRAIN_ASSERTIONS: `${CHANNEL_FOLDER}/assertions`,
  ANTITHESIS_OUTPUT_DIR: CHANNEL_FOLDER,
  ANTITHESIS_SDK_LOCAL_OUTPUT: `${CHANNEL_FOLDER}/sdk.jsonl`,
};

/** What one process has written to one of the two paths, after its last complete line. */
interface Writer {
  readonly decoder: InstanceType<typeof TextDecoder>;
  readonly isOfSdk: boolean;
  rest: string;
  /** The line in progress was too long, and has been reported. */
  isSkipping: boolean;
}

export class Channel {
  /** The names of the fault points that were reached, until `ProgramProcess` takes them. */
  readonly faultPoints: string[] = [];
  readonly #waitingThreads: number[] = [];
  readonly #instance: Instance;
  readonly #log: AssertionSink;
  readonly #writers = new Map<string, Writer>();

  constructor(instance: Instance, log: AssertionSink) {
    this.#instance = instance;
    this.#log = log;
  }

  get hasWaitingThreads(): boolean {
    return this.#waitingThreads.length > 0;
  }

  /** Lets the threads continue that wait at fault points. */
  release(boot: Boot): void {
    for (const thread of this.#waitingThreads.splice(0)) boot.onSynced(thread, undefined);
  }

  onReport({ kind, id, values: [isOfSdk, thread], bytes }: Report): void {
    if (kind === "xml") return this.#instance.call?.onXmlFile(String(bytes));
    const key = `${id} ${isOfSdk}`;
    if (!this.#writers.has(key)) {
      this.#writers.set(key, { decoder: new TextDecoder(), isOfSdk: isOfSdk !== 0, rest: "", isSkipping: false });
    }
    const writer = this.#writers.get(key) as Writer;
    this.#add(writer, writer.decoder.decode(bytes, { stream: true }));
    if (thread !== 0) this.#waitingThreads.push(thread);
  }

  /** `isInterrupted`: a fault or the end of the run has stopped the program, perhaps in the middle of a line. */
  close(isInterrupted: boolean): void {
    const { ctx } = this.#instance;
    for (const { rest } of this.#writers.values()) {
      if (rest.trim() !== "") this.#log.refuse(ctx.self, rest, "it is incomplete", isInterrupted);
    }
    this.#writers.clear();
  }

  #add(writer: Writer, text: string): void {
    const [first = "", ...others] = text.split("\n");
    const lines = [writer.isSkipping ? "" : writer.rest + first, ...others];
    writer.isSkipping &&= others.length === 0;
    writer.rest = lines.pop() as string;
    // A complete object needs no line break.
    if (text.endsWith("}") && parseJson(writer.rest) !== undefined) {
      lines.push(writer.rest);
      writer.rest = "";
    }
    for (const line of lines) if (line.trim() !== "") this.#onLine(line.trim(), writer.isOfSdk);
    if (writer.rest.length <= MAX_LINE_LENGTH) return;
    this.#log.refuse(this.#instance.ctx.self, writer.rest, "it is longer than 1 MB");
    writer.rest = "";
    writer.isSkipping = true;
  }

  #onLine(line: string, isOfSdk: boolean): void {
    const { ctx, call, run } = this.#instance;
    const record = readRecord(line, isOfSdk);
    const refuse = (reason: string | undefined): void => {
      if (reason) this.#log.refuse(ctx.self, line, reason);
    };
    if (record.type === "unreadable") refuse(record.reason);
    else if (record.type === "assertion") this.#log.add(record, ctx);
    else if (record.type === "state" || record.type === "agree" || record.type === "entry") {
      refuse(run.states?.add(record, ctx));
    } else if (record.type === "faultPoint") this.faultPoints.push(record.name);
    else if (record.type === "operation") {
      refuse(call === undefined ? "only a command of the test can record operations" : call.onOperation(record));
    } else if (record.type === "event") ctx.log("debug", line.slice(0, 1_000));
    else if (record.type !== "guidance") this.#log.onLifecycle(record.type);
  }
}
