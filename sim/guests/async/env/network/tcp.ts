/** Runs the simulated TCP (`Connection`) on the event loop of the simulated Node.js. `net.ts` builds sockets on it. */
import { listenerOn } from "../../../tcp/addresses.ts";
import { Connection, type KeepAlive, type Segment, type TcpHost } from "../../../tcp/connection.ts";
import { Buffer } from "../library/buffer.ts";
import { LOOPBACK, nodeAt, resolveHost } from "./addresses.ts";
import { boot, host } from "../host.ts";
import { cancelAlarm, MS, queueIo, setAlarm, steadyNs, whenIdle, type Alarm } from "../scheduling/loop.ts";
import { accepts, ephemeralPort, refuseSegment, sendPacket, transports } from "./packets.ts";
import { perBoot } from "../reset.ts";
import { noteData } from "../service/origins.ts";
import { taskOf } from "../scheduling/tasks.ts";

export type { Connection, Endpoint } from "../../../tcp/connection.ts";

interface Listener {
  readonly address: string;
  accept(connection: Connection): void;
}

/** By port. */
export const listeners = perBoot(new Map<number, Listener>());

const tcpHost: TcpHost<Alarm> = {
  Buffer,
  connections: perBoot(new Map()),
  steadyNs,
  setAlarm: (afterNs, act) => setAlarm("tcp", afterNs, taskOf(act)),
  cancelAlarm,
  queueIo,
  whenIdle,
  send: sendPacket,
  onWrite: noteData,
  isLocal: (address) => nodeAt(address) === boot.id,
  // Only services can reach real servers.
  hasServers: () => boot.service !== undefined,
  acceptorFor(port, address) {
    const listener = listenerOn(listeners, port);
    return listener && accepts(listener.address, address) ? (connection) => listener.accept(connection) : undefined;
  },
};

transports.tcp = (segment: Segment, address) => {
  if (!Connection.receive(tcpHost, segment, address)) refuseSegment(segment, address);
};

export function openConnection(address: string, port: number): Connection {
  // A connection to a local port without a listener goes to the service that publishes that port, if there is one.
  const target = address === LOOPBACK && !listeners.has(port) ? boot.service?.published?.[port] : undefined;
  if (target !== undefined) return openConnection(resolveHost(target.host) as string, target.port);
  const localPort = ephemeralPort((candidate) => listeners.has(candidate));
  return new Connection(tcpHost, address, { port, localPort, id: Math.floor(host.random() * 2 ** 24) }, "SYN");
}

/** libuv sets the interval and the number of probes when keep-alive is turned on. */
export const keepAliveAfter = (idleNs: number | undefined): KeepAlive | undefined =>
  idleNs === undefined ? undefined : { idleNs, intervalNs: 1_000 * MS, probes: 10 };
