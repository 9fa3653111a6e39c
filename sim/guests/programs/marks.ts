/**
 * Passes one boot's marks to the run's tracer. A mark is a record of one system call of the program, such as a send
 * or a rename, as defined in `native/common/marks.h`.
 *
 * TCP splits and merges writes, so a segment is matched to its sends by counting bytes: each connection has a queue of
 * sends, and each new segment consumes its length from the front of that queue.
 *
 * The tracer records a run in order to explain its failure. In a rerun it also asks for the stacks at some marks. The
 * operations that `start` and `takeWanted` return are for the instance's supervisor, whose reports come to `onReport`.
 */
import type { AnyMessage } from "../../protocol.ts";
import { withMachine } from "../../platform/guard.ts";
import { MARK_KINDS, type Mark, type MarkKind, type MarkTracer } from "../../runtime/marks.ts";
import { builtin } from "../../platform/machine.ts";
import type { Segment } from "../tcp/connection.ts";
import { addressText, type Operation, type Report } from "./messages.ts";
import { DumpReader, partOf } from "./stacks/dump.ts";
import { HOOK, HOOK_PATH, Notes } from "./stacks/node-hook.ts";
import { nodeFrames } from "./stacks/printed.ts";
import { StackReader, type Code } from "./stacks/reader.ts";
import type { Surroundings } from "./surroundings.ts";

const HEADER_BYTES = 40;
/** `MAX_WANTED_STACKS` in the C code. */
const MAX_STACKS = 256;
/** Stacks are requested this long before their mark, because a program's clock can be ahead by almost as much. */
const LEAD_NS = 1e6;

/** For a run that only shares its snapshots with one that reads marks. */
export const unreadMarks: NonNullable<Surroundings["marks"]> = {
  start: () => ({ kind: "marks" }),
  takeWanted: () => [],
  onReport() {},
};

/** The sending side of one TCP connection. */
interface Outbox {
  readonly id: number;
  /** A segment with a lower number is a retransmission. */
  nextSeq: number;
  /** The sends whose bytes have not all left. */
  readonly sends: { readonly mark: Mark; unsentBytes: number }[];
}

/** Consumes `byteCount` bytes from the front of the outbox, and returns the marks of the sends that wrote them. */
function takeSends({ sends }: Outbox, byteCount: number): Mark[] {
  const marks: Mark[] = [];
  let remaining = byteCount;
  while (remaining > 0) {
    const send = sends[0];
    if (send === undefined) break;

    const taken = Math.min(remaining, send.unsentBytes);
    marks.push(send.mark);
    remaining -= taken;
    send.unsentBytes -= taken;
    if (send.unsentBytes === 0) sends.shift();
  }
  return marks;
}

const bootCounts = new WeakMap<MarkTracer, Map<string, number>>();

function nextBootNumber(tracer: MarkTracer, node: string): number {
  const counts = bootCounts.get(tracer) ?? new Map<string, number>();
  const boot = counts.get(node) ?? 0;
  counts.set(node, boot + 1);
  bootCounts.set(tracer, counts);
  return boot;
}

export class Marks {
  readonly #tracer: MarkTracer;
  readonly #node: string;
  readonly #boot: number;
  readonly #code: Code;
  readonly #stacks: StackReader;
  readonly #dumps = new DumpReader();
  readonly #notes = new Notes((mark, text) =>
    this.#tracer.onStack?.(mark, this.#stacks.located(nodeFrames(text), "node")),
  );
  readonly #nameOf: (address: string) => string | undefined;
  /** By the local port, the peer and its port. */
  readonly #outboxes = new Map<string, Outbox>();
  #lastMark: Mark | undefined;
  /** The marks whose stacks have yet to be requested. */
  #wanted: ReturnType<NonNullable<MarkTracer["stacksWanted"]>> = [];

  constructor(tracer: MarkTracer, node: string, code: Code, nameOf: (address: string) => string | undefined) {
    this.#tracer = tracer;
    this.#node = node;
    this.#code = code;
    this.#stacks = new StackReader(code);
    this.#boot = nextBootNumber(tracer, node);
    this.#nameOf = nameOf;
  }

  /** Returns the operation that follows the program's start. */
  start(): Operation {
    const { supervisor, disk } = this.#code.sandbox;
    if (this.#tracer.hooksNode?.(this.#node) === true) {
      // A rerun may be replaying recorded replies. `leave` brings the real instance up to date before we write to it.
      supervisor.leave();
      withMachine(() => builtin("fs").writeFileSync(disk + HOOK_PATH, HOOK));
    }
    this.#wanted = this.#tracer.stacksWanted?.(this.#node, this.#boot).slice(0, MAX_STACKS) ?? [];
    return { kind: "marks" };
  }

  /**
   * Returns the operation that requests all wanted stacks, once the first is nearly due. That is as late as possible,
   * because up to that point a rerun can replay an earlier run's replies without running the program.
   */
  takeWanted(steadyNs: number): Operation[] {
    if (!this.#wanted.some(({ atNs }) => atNs - steadyNs <= LEAD_NS)) return [];
    const indexes = Uint32Array.from(this.#wanted, ({ index }) => index);
    this.#wanted = [];
    // Reading a stack needs the instance's real files.
    this.#code.sandbox.supervisor.leave();
    return [{ kind: "marks", data: Buffer.from(indexes.buffer) }];
  }

  /** The program's environment, with the hook for Node.js's stacks if the tracer wants it. */
  environment(env: { readonly [name: string]: string }): { readonly [name: string]: string } {
    if (this.#tracer.hooksNode?.(this.#node) !== true) return env;
    return { ...env, NODE_OPTIONS: `--require ${HOOK_PATH} ${env["NODE_OPTIONS"] ?? ""}` };
  }

  onReport(report: Report): void {
    if (report.kind === "mark") {
      this.#lastMark = this.#decode(report);
      return this.#onMark(this.#lastMark);
    }
    if (partOf(report) === "note") return this.#notes.onBytes(report.values[0], report.bytes);

    // A stack arrives in several reports, and belongs to the mark before it.
    const dump = this.#dumps.add(report);
    if (dump === undefined || this.#lastMark === undefined) return;
    this.#tracer.onStack?.(this.#lastMark, this.#stacks.atMark(dump));
  }

  #onMark(mark: Mark): void {
    if (mark.kind === "send") {
      const outbox = this.#outboxes.get(`${mark.port} ${mark.peer} ${mark.peerPort}`);
      outbox?.sends.push({ mark, unsentBytes: mark.bytes });
    }
    this.#tracer.onMark?.(mark);
    this.#notes.onMark(mark);
  }

  /** Gets each packet that the instance is about to send. */
  onPacket(to: string, packet: AnyMessage): void {
    const { type, port, fromPort, id, seq = 0, text, base64 = "" } = packet as unknown as Segment;
    const key = `${fromPort} ${to} ${port}`;
    const outbox = this.#outboxes.get(key);
    if (type.startsWith("SYN") && outbox?.id !== id) this.#outboxes.set(key, { id, nextSeq: 1, sends: [] });

    // A datagram has neither an outbox nor an id.
    if (outbox === undefined || outbox.id !== id || seq < outbox.nextSeq) return;
    outbox.nextSeq = seq + 1;

    const marks = takeSends(outbox, text?.length ?? Buffer.byteLength(base64, "base64"));
    if (marks.length > 0) this.#tracer.onSegment?.(packet, marks);
  }

  /** The bytes hold a 64-bit time, eight 32-bit fields, a NUL-terminated path (empty for a socket), and then a text. */
  #decode({ id: thread, values: [process, kindIndex], bytes }: Report): Mark {
    // The fields are those of `struct mark`: index, calls, bytes, socket, port, peer address and peer port.
    const field = (at: number): number => bytes.readUInt32LE(8 + 4 * at);
    const kind = MARK_KINDS[kindIndex] as MarkKind;
    const id = { node: this.#node, boot: this.#boot, index: field(0), process, thread, call: field(1) };
    const mark = { ...id, atNs: Number(bytes.readBigInt64LE(0)), kind, bytes: field(2) };

    const pathEnd = bytes.indexOf(0, HEADER_BYTES);
    const path = bytes.toString("utf8", HEADER_BYTES, pathEnd);
    const text = bytes.toString("latin1", pathEnd + 1);
    if (kind === "rename") return { ...mark, text: "", path, to: bytes.toString("utf8", pathEnd + 1) };
    if (path !== "") return { ...mark, text, path };

    const port = field(4);
    // The socket field is 0 if the peer is on the same machine.
    const peerPort = field(6);
    const peer = field(3) === 0 ? undefined : this.#nameOf(addressText(field(5)));
    const connection = this.#outboxes.get(`${port} ${peer} ${peerPort}`)?.id;
    return { ...mark, text, port, peerPort, peer, connection };
  }
}
