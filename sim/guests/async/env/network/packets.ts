/** Carries UDP datagrams and TCP segments as the simulator's messages. Loopback traffic never leaves the context. */
import { addressOf, hasLeft, isLoopback, LOOPBACK, nodeAt, resolveHost } from "./addresses.ts";
import { codedError, socketError } from "../errors.ts";
import { boot, host } from "../host.ts";
import { onReset } from "../reset.ts";
import { queueIo } from "../scheduling/loop.ts";
import type { Payload } from "../payload.ts";

export interface Packet extends Payload {
  readonly type: string;
  readonly port: number;
  readonly fromPort: number;
}

/** The receivers of the two transports. Each sets its own when it is loaded. */
export const transports: { [Name in "udp" | "tcp"]?: (packet: any, from: string) => void } = {};

/** The source address of packets to `address`. */
export const localAddressFor = (address: string): string => (isLoopback(address) ? LOOPBACK : addressOf(boot.id));

export function sendPacket<Sent extends Packet>(address: string, packet: Sent): void {
  const node = nodeAt(address);
  if (node === boot.id) queueIo(() => dispatch(packet, localAddressFor(address)));
  else if (node !== undefined && !hasLeft(node, address)) host.send(node, packet);
}

export const receivePacket = (packet: Packet, from: string): void => dispatch(packet, addressOf(from));

function dispatch(packet: Packet, address: string): void {
  if (packet.type === "UDP") (transports.udp ?? refuseDatagram)(packet, address);
  else if (transports.tcp !== undefined) transports.tcp(packet, address);
  else refuseSegment(packet, address);
}

/** A real program's connected UDP socket hears that nothing has the port. */
export function refuseDatagram({ port, fromPort, connected }: Packet & { connected?: true }, address: string): void {
  if (connected) sendPacket(address, { type: "UDP", port: fromPort, fromPort: port, unreachable: true });
}

/** Answers a segment for which there is no connection or listener. */
export function refuseSegment({ type, port, fromPort, id }: Packet & { id?: number }, address: string): void {
  if (type !== "RST") sendPacket(address, { type: "RST", port: fromPort, fromPort: port, id });
}

export function requirePort(port: unknown, name = "Port", min = 0): number {
  const number = typeof port === "string" && port.trim() !== "" ? Number(port) : port;
  if (typeof number === "number" && Number.isInteger(number) && number >= min && number < 65_536) return number;
  const message = `${name} should be ${min === 0 ? ">=" : ">"} 0 and < 65536. Received ${String(port)}.`;
  throw codedError("ERR_SOCKET_BAD_PORT", message, RangeError);
}

let lastPort = 0;
onReset(() => (lastPort = 0));

/** Linux's range, from a random start so that a restarted node uses other ports. */
export function ephemeralPort(isTaken: (port: number) => boolean): number {
  lastPort ||= Math.floor(host.random() * 28_232);
  do lastPort = (lastPort % 28_232) + 1;
  while (isTaken(32_767 + lastPort));
  return 32_767 + lastPort;
}

/** The address to which a socket binds, or the error. */
export function bindAddress(name: string, port: number, syscall: string): string | Error {
  const address = resolveHost(name);
  if (typeof address !== "string" || nodeAt(address) === boot.id) return address;
  return socketError("EADDRNOTAVAIL", syscall, address, port);
}

export { accepts } from "../../../tcp/addresses.ts";

export const familyOf = (address: string): string => (address.includes(":") ? "IPv6" : "IPv4");
