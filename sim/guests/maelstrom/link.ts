/**
 * The link between one boot of a Maelstrom node and the simulated network. It initializes the node, turns messages into
 * lines for its stdin, and checks the lines of its stdout. The node may be a process or a guest on virtual time.
 *
 * The handshake is `init`, and then `topology` if the workload has one. Clients' messages are held until it is
 * complete. Messages from nodes and services are released earlier if the node sends one itself, because it may need
 * their replies to finish initializing.
 */
import type { Value } from "../../protocol.ts";
import { isFinalReader } from "./client.ts";
import { formatJson, type Fields } from "./json.ts";
import { excerpt, parseEnvelope, ProtocolError, type Body, type Envelope } from "./messages.ts";
import { serviceNames } from "./services.ts";
import { topologyOf } from "./topology.ts";
import { integer, type Options, type Workload } from "./workloads/workload.ts";

export interface LinkSetup {
  readonly self: string;
  readonly nodes: readonly string[];
  readonly workload: Workload;
  readonly options: Options;
}

export interface LinkHost {
  /** Writes a line, without its newline, to the node's stdin. */
  write(line: string): void;
  /** Returns false if there is no such endpoint. */
  send(to: string, message: Body): boolean;
  /** Reports something that works here but not in Maelstrom. The text continues a sentence about the node. */
  warn(text: string): void;
}

/** The client that sends `init` and `topology`. It is not an endpoint of the simulated network. */
const SETUP_CLIENT = "c0";
/** Nodes recognize clients by a name like `c7`, so final readers get such names, from this number on. */
const FIRST_FINAL_READER = 100_000;
/** The trace needs a type for every message, but a body between nodes need not have one. */
const UNTYPED = "(untyped)";
/** A node may forward a message with its original `src`, which then travels in this field. */
const SOURCE = "(src)";

const isClient = (name: string): boolean => /^c\d/.test(name);

export class NodeLink {
  readonly #setup: LinkSetup;
  readonly #host: LinkHost;
  /** The setup requests that have not been answered. The first has been sent. */
  readonly #handshake: Body[];
  /** Incoming messages that wait for the handshake. */
  #held: Envelope[] = [];
  /** The node has sent a message other than a reply of the handshake. */
  #hasSent = false;
  #nextId = 0;
  /** The last request that each client sent to this node. */
  readonly #requests = new Map<string, Body>();
  readonly #warned = new Set<string>();

  constructor(setup: LinkSetup, host: LinkHost) {
    const { self, nodes, workload, options } = setup;
    this.#setup = setup;
    this.#host = host;
    this.#handshake = [{ type: "init", node_id: self, node_ids: nodes, msg_id: 1 }];
    if (workload.hasTopology === true) {
      this.#handshake.push({ type: "topology", topology: topologyOf(options.topology, nodes), msg_id: 2 });
    }
  }

  /** The type of the setup request that the node has yet to answer; undefined once it is ready. */
  get awaited(): string | undefined {
    return this.#handshake[0]?.type;
  }

  /** Whether the node is ready, or has sent a message and so may need the network to become ready. */
  get isActive(): boolean {
    return this.#hasSent || this.#handshake.length === 0;
  }

  /** Sends the next request of the handshake. */
  start(): void {
    this.#write({ src: SETUP_CLIENT, dest: this.#setup.self, body: this.#handshake[0] as Body });
  }

  /** Passes a message from the network to the node's stdin, now or once the node is ready. */
  deliver(from: string, message: Body): void {
    const { [SOURCE]: src = this.#wireName(from), ...rest } = message;
    const body = (message.type === UNTYPED ? rest["body"] : rest) as Fields;
    if (isClient(src as string)) this.#requests.set(src as string, body as Body);
    this.#offer({ src: src as string, dest: this.#setup.self, body });
  }

  /** Takes a line of the node's stdout. Throws a ProtocolError. */
  receive(line: string): void {
    if (line.trim() === "") return;
    const envelope = parseEnvelope(line);
    const { src, dest, body } = envelope;

    const extra = Object.keys(envelope).find((key) => !["src", "dest", "body", "id"].includes(key));
    if (extra !== undefined) this.#warn(`sent a message with the key \`${excerpt(extra)}\`, which Maelstrom rejects`);
    const isKnownSource = isClient(src) || this.#setup.nodes.includes(src) || serviceNames.includes(src);
    if (!isKnownSource) throw new ProtocolError(`sent a message whose \`src\` is not a node: ${excerpt(line)}`);

    if (dest === SETUP_CLIENT) return this.#onSetupReply(body, line);
    if (isClient(dest) && !this.#checkReply(dest, body, line)) return;

    const typed = typeof body["type"] === "string" ? (body as Body) : { type: UNTYPED, body };
    const isForwarded = src !== this.#setup.self && this.#setup.nodes.includes(dest);
    const message = isForwarded ? { ...typed, [SOURCE]: src } : typed;
    const isSent = this.#host.send(this.#endpointName(dest), message);
    if (!isSent) {
      throw new ProtocolError(`sent a message whose \`dest\` is not a node, client or service: ${excerpt(line)}`);
    }

    if (this.#hasSent) return;
    this.#hasSent = true;
    this.#release();
  }

  /** Writes a message to stdin if the node may get it yet, and holds it otherwise. */
  #offer(envelope: Envelope): void {
    const mayPass = isClient(envelope.src) ? this.#handshake.length === 0 : this.isActive;
    if (mayPass) this.#write(envelope);
    else this.#held.push(envelope);
  }

  /** Offers the held messages again. Those that still may not pass are held again. */
  #release(): void {
    for (const envelope of this.#held.splice(0)) this.#offer(envelope);
  }

  #write(envelope: Envelope): void {
    const id = this.#nextId;
    this.#nextId += 1;
    this.#host.write(formatJson({ id, ...envelope }));
  }

  #onSetupReply(body: Fields, line: string): void {
    const [request] = this.#handshake;
    const { type, in_reply_to: id } = body;
    if (request === undefined) return;
    const answersEarlierRequest = typeof id === "number" && id > 0 && id < (request["msg_id"] as number);
    if (answersEarlierRequest) return;

    if (type !== `${request.type}_ok` || id !== request["msg_id"]) {
      const expected = `\`${request.type}_ok\` with \`in_reply_to\` ${request["msg_id"] as number}`;
      throw new ProtocolError(`must answer \`${request.type}\` with ${expected}, but wrote: ${excerpt(line)}`);
    }

    this.#handshake.shift();
    if (this.#handshake.length > 0) this.start();
    else this.#release();
  }

  /** False if the client would ignore the message. Throws a ProtocolError if it is a malformed reply. */
  #checkReply(client: string, body: Fields, line: string): boolean {
    if (!Number.isInteger(body["in_reply_to"])) {
      this.#warn(`sent a client a message without an integer \`in_reply_to\`, which clients ignore: ${excerpt(line)}`);
      return false;
    }

    const last = this.#requests.get(client);
    const request = last?.["msg_id"] === body["in_reply_to"] ? last : undefined;
    const problem = this.#replyProblem(body as Body, request);
    if (problem !== undefined) throw new ProtocolError(`sent a malformed reply (${problem}): ${excerpt(line)}`);
    return true;
  }

  /** What is wrong with a reply, if anything. `request` is undefined unless it answers the client's latest request. */
  #replyProblem(reply: Body, request: Body | undefined): string | undefined {
    const { workload } = this.#setup;
    if (reply.type === "error") return integer.test(reply["code"] as Value) ? undefined : "`code` must be an integer";
    const types = request === undefined ? Object.keys(workload.replies) : [`${request.type}_ok`];
    if (!types.includes(reply.type)) return `\`type\` must be ${types.join(", ")} or error`;

    const rules = workload.replies[reply.type] ?? {};
    for (const [field, { must, test }] of Object.entries(rules)) {
      if (!Object.hasOwn(reply, field)) return `\`${field}\` is missing`;
      if (!test(reply[field] as Value)) return `\`${field}\` must be ${must}`;
    }

    const allowed = ["type", "msg_id", "in_reply_to", ...Object.keys(rules)];
    const extra = Object.keys(reply).find((field) => !allowed.includes(field));
    if (extra !== undefined) {
      this.#warn(`sent \`${reply.type}\` with the extra field \`${excerpt(extra)}\`, which Maelstrom rejects`);
    }
    return request && workload.mismatch?.(request, reply);
  }

  /** Warns once of each problem, and of five at most. Texts that are equal up to their first colon are one problem. */
  #warn(text: string): void {
    const kind = text.split(":")[0] as string;
    if (this.#warned.has(kind) || this.#warned.size >= 5) return;
    this.#warned.add(kind);
    this.#host.warn(text);
  }

  /**
   * The name by which the node knows an endpoint: the first final reader is `c100000`. `#endpointName` is the
   * inverse.
   */
  #wireName(endpoint: string): string {
    if (!isFinalReader(endpoint)) return endpoint;
    return `c${FIRST_FINAL_READER + this.#setup.nodes.findIndex((node) => endpoint === `final-${node}`)}`;
  }

  #endpointName(name: string): string {
    const node = isClient(name) ? this.#setup.nodes[Number(name.slice(1)) - FIRST_FINAL_READER] : undefined;
    return node === undefined ? name : `final-${node}`;
  }
}
