/** The main function of a node's process: load the protocol, listen on loopback, and serve the driver. */
import { createServer, type AddressInfo, type Socket } from "node:net";
import { decode } from "../../data/codec.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { withBlindWrites } from "../../protocol/observation/blind-writes.ts";
import { withInstances } from "../../protocol/parts.ts";
import { Topology } from "../../runtime/topology.ts";
import { frame, FrameReader, MAX_FRAME_BYTES } from "../frames.ts";
import { isCommand, LOOPBACK, type Setup } from "../wire.ts";
import { ProcessHost } from "./process-host.ts";

/** Until a connection has sent the token, its frames and its lifetime are limited. */
const MAX_TOKEN_BYTES = 1024;
const TOKEN_TIMEOUT_MS = 30_000;

/** `load` turns `Setup.code` into the protocol. The process exits when its parent does. */
export function serveNode(load: (code: unknown) => Promise<AnyProtocol>): void {
  process.on("disconnect", () => process.exit());
  process.once("message", async (text: string) => {
    const setup = decode(text) as Setup;
    const { options } = setup.topology;
    const protocol = withBlindWrites(withInstances(await load(setup.code), options), options);
    const topology = new Topology(setup.topology, protocol, setup.clients);
    const server = createServer({ noDelay: true }, (socket) => serveConnection(socket, topology, setup));
    server.listen(0, LOOPBACK, () => process.send?.((server.address() as AddressInfo).port));
  });
}

function serveConnection(socket: Socket, topology: Topology, setup: Setup): void {
  let isDriver = false;
  let host: ProcessHost | undefined;
  const reader = new FrameReader((value) => {
    if (!isDriver) {
      if (value !== setup.token || socket.destroyed) return void socket.destroy();
      isDriver = true;
      reader.maxBytes = MAX_FRAME_BYTES;
      socket.setTimeout(0);
    } else if (isCommand(value, topology.names.length)) {
      if (value.type !== "boot") host?.receive(value);
      else host ??= new ProcessHost(topology, setup, value, (reports) => void socket.write(frame(reports)));
    }
  }, MAX_TOKEN_BYTES);
  socket.setTimeout(TOKEN_TIMEOUT_MS, () => socket.destroy());
  socket.on("data", (chunk) => reader.push(chunk) || socket.destroy());
  socket.on("error", () => socket.destroy());
}
