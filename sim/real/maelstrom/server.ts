/**
 * Runs one of our protocols as a Maelstrom node. It uses the runtime for real processes (`ProcessHost`), but reads and
 * writes JSON lines in place of a socket. Each node also has a gateway, an internal client that submits the requests of
 * Maelstrom's clients to the protocol. With three nodes, the endpoints 0 to 2 are the nodes and 3 to 5 their gateways.
 */
import { randomInt } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decode, encode } from "../../data/codec.ts";
import { formatJson, type Fields } from "../../guests/maelstrom/json.ts";
import { errorBody, excerpt, parseEnvelope, type Body } from "../../guests/maelstrom/messages.ts";
import type { AnyProtocol, LogLevel } from "../../protocol.ts";
import type { Envelope } from "../../runtime/body.ts";
import { Topology, type TopologyConfig } from "../../runtime/topology.ts";
import { ProcessHost } from "../node/process-host.ts";
import { isCommand, type Report } from "../wire.ts";
import { Gateway, gatewayOf } from "./gateway.ts";
import { handlersFor, type Handlers } from "./operations.ts";

export interface ServerOptions {
  readonly protocol: AnyProtocol;
  readonly options: TopologyConfig["options"];
  /** Where the write-ahead log is kept across restarts. Without it, the log ends with the process. */
  readonly dataFolder: string | undefined;
  write(line: string): void;
  log(level: LogLevel, text: string): void;
  /** The node cannot continue. */
  onFailure(message: string): void;
}

/** The field of a body that holds a message of the protocol, losslessly encoded. */
const PAYLOAD = "splitbrain";

interface Running {
  readonly self: string;
  readonly topology: Topology;
  readonly host: ProcessHost;
  readonly gateway: Gateway;
}

export class MaelstromServer {
  readonly #options: ServerOptions;
  readonly #handlers: Handlers;
  readonly #pendingReplies = new Set<Promise<void>>();
  #running: Running | undefined;

  constructor(options: ServerOptions) {
    this.#options = options;
    this.#handlers = handlersFor(options.protocol);
  }

  /** Resolves when every request so far has been answered. */
  async drain(): Promise<void> {
    await Promise.all(this.#pendingReplies);
  }

  /** Takes a line of stdin. A line that is not a message is logged and skipped. */
  receive(line: string): void {
    if (line.trim() === "") return;
    let message;
    try {
      message = parseEnvelope(line);
      if (Object.hasOwn(message.body, PAYLOAD)) return this.#onPeerMessage(message.body[PAYLOAD] as string);
    } catch {
      return this.#options.log("warn", `ignored a line that is not a valid message: ${excerpt(line)}`);
    }

    const { src, dest, body } = message;
    // Replies and errors get no answer.
    if (body["in_reply_to"] !== undefined || body["type"] === "error") return;

    const answered = this.#answer(body as Body).then(
      (reply) => {
        const id = body["msg_id"];
        this.#write(this.#running?.self ?? dest, src, id === undefined ? reply : { ...reply, in_reply_to: id });
        this.#pendingReplies.delete(answered);
      },
      (error: Error) => this.#options.onFailure(error.message),
    );
    this.#pendingReplies.add(answered);
  }

  async #answer(request: Body): Promise<Body> {
    if (request.type === "init") return this.#init(request);
    if (this.#running === undefined) return errorBody("temporarily-unavailable", "the first message must be init");

    const handler = Object.hasOwn(this.#handlers, request.type) ? this.#handlers[request.type] : undefined;
    const served = `${this.#options.protocol.name} serves ${Object.keys(this.#handlers).join(", ")}`;
    return handler === undefined ? errorBody("not-supported", served) : handler(request, this.#running.gateway.invoke);
  }

  #init({ node_id: self, node_ids: nodes }: Fields): Body {
    const isValid =
      Array.isArray(nodes) && nodes.every((node) => typeof node === "string") && nodes.includes(self as string);
    if (!isValid) return errorBody("malformed-request", "init needs `node_ids`, a list of names that has `node_id`");
    this.#running ??= this.#boot(self as string, nodes as readonly string[]);
    return { type: "init_ok" };
  }

  #boot(self: string, nodes: readonly string[]): Running {
    const { protocol, options, dataFolder } = this.#options;
    const index = nodes.indexOf(self);
    const topology = new Topology({ nodes, options }, protocol, nodes.map(gatewayOf));
    const folder = dataFolder ?? mkdtempSync(join(tmpdir(), "splitbrain-node-"));
    mkdirSync(folder, { recursive: true });

    try {
      const setup = { index, seed: randomInt(2 ** 32), logFile: join(folder, `${encodeURIComponent(self)}.wal`) };
      // The incarnation numbers a node's boots, and must rise with each. The wall clock gives that without stored
      // state.
      const boot = { incarnation: Date.now(), epoch: String(process.hrtime.bigint()), firstOperation: 0 };
      const onReports = (reports: readonly Report[]): void =>
        reports.forEach((report) => this.#onReport(index, report));
      const host = new ProcessHost(topology, setup, { type: "boot", ...boot }, onReports);
      return { self, topology, host, gateway: new Gateway(topology, index, (to, sent) => this.#route(to, sent)) };
    } finally {
      // The host keeps the log file open, so its temporary folder can go now. Then even a kill leaves nothing behind.
      if (dataFolder === undefined) rmSync(folder, { recursive: true, force: true });
    }
  }

  /** Routes the runtime's messages, and passes on its failures and logs. Other reports are ignored. */
  #onReport(from: number, report: Report): void {
    if (report.type === "failed" || report.type === "fatal") this.#options.onFailure(report.message);
    else if (report.type === "event" && report.event.type === "send") {
      const { to, name, body, operation, attempt } = report.event;
      this.#route(to, { from, name, body, operation, attempt });
    } else if (report.type === "effect") {
      const { effect } = report;
      if (effect.type === "log") this.#options.log(effect.level, effect.text);
      else if (effect.type === "emit") this.#options.log("info", `${effect.event} ${JSON.stringify(effect.fields)}`);
    }
  }

  /** Sends a message to an endpoint. It is deferred, because the runtime is not reentrant and `init_ok` comes first. */
  #route(to: number, envelope: Envelope): void {
    setImmediate(() => {
      const { self, topology } = this.#running as Running;
      // A gateway is in the same process as its node.
      const dest = topology.nameOf(to % topology.nodeCount);
      if (dest === self) this.#deliver(to, envelope);
      else this.#write(self, dest, { type: envelope.name, [PAYLOAD]: encode({ to, envelope }) });
    });
  }

  /** Throws if the text is not what `#route` sends. A peer may be initialized first; its early messages are lost. */
  #onPeerMessage(text: string): void {
    if (this.#running === undefined) return;
    const { to, envelope } = decode(text) as { readonly to: number; readonly envelope: Envelope };
    if (!isCommand({ type: "deliver", id: to, envelope }, this.#running.topology.names.length)) throw new TypeError();
    this.#deliver(to, envelope);
  }

  #deliver(to: number, envelope: Envelope): void {
    const { topology, host, gateway } = this.#running as Running;
    if (topology.isClient(to)) gateway.receive(envelope);
    else host.receive({ type: "deliver", id: 0, envelope });
  }

  #write(src: string, dest: string, body: Body): void {
    this.#options.write(formatJson({ src, dest, body }));
  }
}
