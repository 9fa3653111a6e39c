/** Passes one boot's marks to the run's tracer, and finds the sends behind each segment. See `native/common/marks.h`. */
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
/** `MAX_WANTED_STACKS` */
const MAX_STACKS = 256;
/** A program's clock is ahead of its request by less than this. */
const LEAD_NS = 1e6;

/** For a run that only shares its snapshots with one that reads marks. */
export const unreadMarks: NonNullable<Surroundings["marks"]> = {
  start: () => ({ kind: "marks" }),
  takeWanted: () => [],
  onReport() {},
};

interface Outbox {
  readonly id: number;
  nextSeq: number;
  /** The sends whose bytes have not all left. */
  readonly sends: { readonly mark: Mark; left: number }[];
}

const boots = new WeakMap<MarkTracer, Map<string, number>>();

function nextBoot(tracer: MarkTracer, node: string): number {
  const counts = boots.get(tracer) ?? new Map<string, number>();
  const boot = counts.get(node) ?? 0;
  boots.set(tracer, counts.set(node, boot + 1));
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
  #last: Mark | undefined;
  /** The marks whose stacks have yet to be requested. */
  #wanted: ReturnType<NonNullable<MarkTracer["stacksWanted"]>> = [];

  constructor(tracer: MarkTracer, node: string, code: Code, nameOf: (address: string) => string | undefined) {
    this.#tracer = tracer;
    this.#node = node;
    this.#code = code;
    this.#stacks = new StackReader(code);
    this.#boot = nextBoot(tracer, node);
    this.#nameOf = nameOf;
  }

  /** Returns the operation that follows the program's start. */
  start(): Operation {
    const { supervisor, disk } = this.#code.sandbox;
    if (this.#tracer.hooksNode?.(this.#node) === true) {
      supervisor.leave();
      withMachine(() => builtin("fs").writeFileSync(disk + HOOK_PATH, HOOK));
    }
    this.#wanted = this.#tracer.stacksWanted?.(this.#node, this.#boot).slice(0, MAX_STACKS) ?? [];
    return { kind: "marks" };
  }

  /** Stacks are requested as late as possible, so that until then a rerun is answered from an earlier run. */
  takeWanted(steadyNs: number): Operation[] {
    if (!this.#wanted.some(({ atNs }) => atNs - steadyNs <= LEAD_NS)) return [];
    const indexes = Uint32Array.from(this.#wanted, ({ index }) => index);
    this.#wanted = [];
    // Reading a stack needs the instance's real files.
    this.#code.sandbox.supervisor.leave();
    return [{ kind: "marks", data: Buffer.from(indexes.buffer) }];
  }

  environment(env: { readonly [name: string]: string }): { readonly [name: string]: string } {
    if (this.#tracer.hooksNode?.(this.#node) !== true) return env;
    return { ...env, NODE_OPTIONS: `--require ${HOOK_PATH} ${env["NODE_OPTIONS"] ?? ""}` };
  }

  onReport(report: Report): void {
    if (report.kind === "mark") return this.#onMark((this.#last = this.#decode(report)));
    if (partOf(report) === "note") return this.#notes.onBytes(report.values[0], report.bytes);
    const dump = this.#dumps.add(report);
    if (dump !== undefined && this.#last !== undefined) this.#tracer.onStack?.(this.#last, this.#stacks.atMark(dump));
  }

  #onMark(mark: Mark): void {
    if (mark.kind === "send")
      this.#outboxes.get(`${mark.port} ${mark.peer} ${mark.peerPort}`)?.sends.push({ mark, left: mark.bytes });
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
    const marks: Mark[] = [];
    let left = text?.length ?? Buffer.byteLength(base64, "base64");
    for (let send; left > 0 && (send = outbox.sends[0]) !== undefined;) {
      const taken = Math.min(left, send.left);
      marks.push(send.mark);
      left -= taken;
      if ((send.left -= taken) === 0) outbox.sends.shift();
    }
    if (marks.length > 0) this.#tracer.onSegment?.(packet, marks);
  }

  #decode({ id: thread, values: [process, index], bytes }: Report): Mark {
    const field = (at: number): number => bytes.readUInt32LE(8 + 4 * at);
    const [kind, end] = [MARK_KINDS[index] as MarkKind, bytes.indexOf(0, HEADER_BYTES)];
    const id = { node: this.#node, boot: this.#boot, index: field(0), process, thread, call: field(1) };
    const mark = { ...id, atNs: Number(bytes.readBigInt64LE(0)), kind, bytes: field(2) };
    const [path, text] = [bytes.toString("utf8", HEADER_BYTES, end), bytes.toString("latin1", end + 1)];
    if (kind === "rename") return { ...mark, text: "", path, to: bytes.toString("utf8", end + 1) };
    if (path !== "") return { ...mark, text, path };
    const [port, peerPort] = [field(4), field(6)];
    const peer = field(3) === 0 ? undefined : this.#nameOf(addressText(field(5)));
    return { ...mark, text, port, peerPort, peer, connection: this.#outboxes.get(`${port} ${peer} ${peerPort}`)?.id };
  }
}
