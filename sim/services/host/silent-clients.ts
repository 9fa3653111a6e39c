/** The connections of `silentClient`. They start on the test's machine, and the test never sees them. */
import type { AnyMessage } from "../../protocol.ts";
import { isSegment } from "../../wire/segments.ts";
import type { ClientCtx } from "./test-process.ts";

/** Below the ephemeral range, which the test's own connections use. */
const FIRST_PORT = 20_000;

export class SilentClients {
  /** Their local ports, each of which is also its connection's id. */
  readonly #ports = new Set<number>();

  connect(ctx: ClientCtx, node: string, ports: readonly number[] = []): void {
    if (ports.length === 0) ctx.log("warn", `the silent client found no open TCP port on ${node}`);
    for (const port of ports) {
      const fromPort = FIRST_PORT + this.#ports.size;
      this.#ports.add(fromPort);
      ctx.send(node, { type: "SYN", port, fromPort, id: fromPort, seq: 0, ack: 0 } as AnyMessage);
    }
  }

  /** Whether the message belongs to one of them. Only the handshake gets a response. */
  receive(ctx: ClientCtx, message: AnyMessage, from: string): boolean {
    if (!isSegment(message)) return false;
    const { type, port, fromPort, id } = message;
    if (id !== port || !this.#ports.has(port)) return false;
    if (type === "SYN-ACK") ctx.send(from, { type: "ACK", port: fromPort, fromPort: port, id, ack: 1 } as AnyMessage);
    return true;
  }
}
