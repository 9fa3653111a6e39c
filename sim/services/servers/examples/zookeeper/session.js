import { once } from "node:events";
import { connect } from "node:net";

export const int = (number) => Buffer.from(Int32Array.of(number).buffer).reverse();
export const text = (value) => Buffer.concat([int(String(value).length), Buffer.from(String(value))]);
const frame = (...parts) => Buffer.concat([int(Buffer.concat(parts).length), ...parts]);

/** Opens a session, in ZooKeeper's binary protocol. The result sends a request, and resolves with its reply. */
async function open(node, onClose) {
  const socket = connect(2181, node);
  const waiting = [];
  let [input, xid] = [Buffer.alloc(0), 0];
  const exchange = (...parts) =>
    new Promise((resolve, reject) => (waiting.push({ resolve, reject }), socket.write(frame(...parts))));
  socket.on("error", () => undefined);
  socket.on("close", () => (onClose(), waiting.forEach(({ reject }) => reject(new Error("connection lost")))));
  socket.on("data", (bytes) => {
    input = Buffer.concat([input, bytes]);
    for (let end; input.length >= 4 && input.length >= (end = 4 + input.readInt32BE()); input = input.subarray(end)) {
      waiting.shift().resolve(input.subarray(4, end));
    }
  });
  // The protocol's version, the last zxid, a timeout, and an empty session id and password.
  await exchange(Buffer.alloc(12), int(10_000), Buffer.alloc(8), int(16), Buffer.alloc(16));
  return async (type, ...body) => {
    const reply = await exchange(int((xid += 1)), int(type), ...body);
    return { error: reply.readInt32BE(12), body: reply.subarray(16) };
  };
}

const sessions = new Map();

export async function request(node, type, ...body) {
  if (!sessions.has(node)) {
    sessions.set(
      node,
      open(node, () => sessions.delete(node)),
    );
  }
  return (await sessions.get(node))(type, ...body);
}

/** The four-letter command `srvr`, which needs no session. */
export async function modeOf(node) {
  const socket = connect({ host: node, port: 2181, signal: AbortSignal.timeout(150) });
  socket.write("srvr");
  let status = "";
  await once(
    socket.on("data", (bytes) => (status += bytes)),
    "end",
  );
  return { node, isLeader: status.includes("Mode: leader"), zxid: Number(/Zxid: (\w+)/.exec(status)?.[1]) };
}
