/**
 * Records what can be observed of a real cluster without seeing its state: its faults, its leaders, and the test's
 * operations. `account.ts` explains a failure from this record.
 *
 * A test has either `operations`, such as read and write, or a `client` function, whose calls have `f` = "call".
 * Endpoints are numbered with the cluster's nodes first, so a higher number is the test's. A `Moment` is an event's id
 * with its time.
 */
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import { ELECTED } from "../../trace/service-names.ts";
import { momentOf, type Moment } from "../data/exchange.ts";
import type { FaultData } from "../fault.ts";
import { endpointName, type Names } from "../names.ts";
import { isSegment } from "../../wire/segments.ts";
import { lostFileOf, type LostFile } from "../../trace/lost-files.ts";
import { PeerMessages } from "./peer-messages.ts";
import { Traffic } from "../services/traffic.ts";

export interface RecordedFault {
  readonly name: string;
  readonly data: FaultData;
  readonly from: Moment;
  until?: Moment & { readonly data: FaultData };
}

export interface Election extends Moment {
  readonly node: string;
}

/** What one crash did to one instance's files. */
export interface FileLoss extends Moment {
  readonly node: string;
  readonly files: LostFile[];
}

/** One of the test's `operations`, or a call of its `client`. */
export interface RecordedCall {
  /** The `operation` of its events. */
  readonly operation: number;
  readonly client: string;
  /** Whether it is one of the final reads, which follow the workload. */
  readonly isFinal: boolean;
  readonly f: string;
  readonly key: string;
  readonly input: unknown;
  readonly start: Moment;
  end?: Moment & { readonly outcome: "ok" | "fail" | "info"; readonly output: unknown; readonly reason: string };
  /** The machines that it connected or wrote to. */
  readonly peers: string[];
  /** The first bytes that it sent, as text. Only for a call of `client`. */
  sent: string;
}

/** No more is recorded of what a call sent once it has this many characters. */
const MAX_SENT = 1_000;
const DATABASES = new Set(["postgresql", "mysql", "redis"]);
/** The other protocols that `Traffic` can decode, besides HTTP. */
const OTHER_DECODED = new Set(["grpc", "amqp", "mongodb", "nats", "kafka", "websocket"]);

export class ClusterRecorder implements TraceSink {
  readonly takesAnnotations = false;
  readonly faults = new Map<number, RecordedFault>();
  readonly elections: Election[] = [];
  /** Each time that a leader was gone before another was known. */
  readonly resignations: Election[] = [];
  readonly losses: FileLoss[] = [];
  readonly messages: PeerMessages;
  readonly calls = new Map<number, RecordedCall>();
  /** The protocols in which calls of `client` sent data. */
  readonly protocols = new Set<"database" | "http" | "decoded" | "unknown">();
  /** By event id: the operation that the event started or continued. A send is attributed through its `cause`. */
  readonly #inputs = new Map<number, number>();
  readonly #names: Names;
  readonly #clients: number;
  readonly #traffic: Traffic;

  /** `clients` is the number of the workload's clients. Any later client makes the final reads. */
  constructor(names: Names, clients: number) {
    this.#clients = clients;
    this.#names = names;
    this.messages = new PeerMessages(names.nodes);
    this.#traffic = new Traffic(names, names.nodes.length);
  }

  event(event: TraceEvent): void {
    const { kind, name, node, key, data, operation, reason } = event;
    this.messages.event(event);
    // The decoder of traffic needs only what is sent to and from the test.
    if (kind === "send" && Math.max(node, event.peer) >= this.#names.nodes.length) this.#traffic.event(event);

    if (kind === "send") {
      if (node >= this.#names.nodes.length) this.#onSend(event);
    } else if (kind === "timer") {
      // If clients share a connection, it belongs to another machine, and a "wake" timer makes that machine send the
      // request. Attribute that timer to the call too.
      if (name === "wake" && this.#inputs.has(event.cause)) this.#inputs.set(event.id, this.#inputs.get(event.cause)!);
    } else if (kind === "invoke") {
      const client = endpointName(node, this.#names);
      const start = momentOf(event);
      this.#inputs.set(event.id, operation);
      const isFinal = node >= this.#names.nodes.length + this.#clients;
      this.calls.set(operation, { operation, client, isFinal, f: name, key, input: data, start, peers: [], sent: "" });
    } else if (kind === "ok" || kind === "fail" || kind === "info") {
      const call = this.calls.get(operation);
      if (call !== undefined) call.end ??= { ...momentOf(event), outcome: kind, output: data, reason };
    } else if (kind === "emit" && (name === ELECTED || name === "leader.stepped-down")) {
      const list = name === ELECTED ? this.elections : this.resignations;
      list.push({ ...momentOf(event), node: endpointName(node, this.#names) });
    } else if (kind === "fault" && Object(data).did !== false) {
      // A fault with `did: false` had no effect, and is skipped.
      this.faults.set(event.fault, { name, data: data as FaultData, from: momentOf(event) });
    } else if (kind === "damage") {
      this.#onDamage(event);
    } else if (kind === "faultEnd") {
      const fault = this.faults.get(event.fault);
      if (fault !== undefined) fault.until = { ...momentOf(event), data: data as FaultData };
    }
  }

  /** The files that a node loses in one instant form one loss. */
  #onDamage(event: TraceEvent): void {
    const file = lostFileOf(event);
    if (file === undefined) return;
    const node = endpointName(event.node, this.#names);
    const sameInstant = this.losses.find((loss) => loss.node === node && loss.timeNs === event.time);
    if (sameInstant === undefined) this.losses.push({ ...momentOf(event), node, files: [file] });
    else sameInstant.files.push(file);
  }

  /** Notes which machine a call in progress contacted, and for a call of `client`, what it sent in which protocol. */
  #onSend({ name, data, peer, operation, cause }: TraceEvent): void {
    const call = this.calls.get(this.#inputs.get(cause) ?? operation);
    if (call === undefined || call.end !== undefined || !isSegment(data)) return;

    const hasData = (data.text ?? data.base64) !== undefined;
    const to = endpointName(peer, this.#names);
    if ((hasData || name === "SYN") && !call.peers.includes(to)) call.peers.push(to);

    if (!hasData || call.f !== "call" || call.sent.length >= MAX_SENT) return;
    call.sent += `${(data.text ?? atob(data.base64 ?? "")).slice(0, MAX_SENT)}\n`;

    const protocol = this.#traffic.sent?.conversation.protocol ?? "plain";
    if (protocol === "http") this.protocols.add("http");
    else if (DATABASES.has(protocol)) this.protocols.add("database");
    else this.protocols.add(OTHER_DECODED.has(protocol) ? "decoded" : "unknown");
  }
}
