import dgram from "node:dgram";
import { once } from "node:events";
import net from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const { log } = console;
const HOST = "127.0.0.1";
const closed = (socket) => new Promise((done) => socket.once("close", done));

/** The events of each side. How the two sides interleave is not specified. */
async function converse(title, onServer, onClient, options) {
  const seen = { server: [], client: [] };
  const watch = (socket, side) => {
    for (const event of ["connect", "ready", "end", "timeout"]) socket.on(event, () => seen[side].push(event));
    socket.on("data", (data) => seen[side].push(`data ${data}`));
    socket.on("error", (error) => seen[side].push(`error ${error.code}`));
    return closed(socket).then((hadError) => seen[side].push(`close ${hadError}`));
  };
  const server = net.createServer(options).listen(0, HOST);
  await once(server, "listening");
  const client = net.connect(server.address().port, HOST);
  const ends = [watch(client, "client")];
  onClient(client);
  const [socket] = await once(server, "connection");
  ends.push(watch(socket, "server"));
  onServer(socket);
  await Promise.all(ends);
  await new Promise((done) => server.close(done));
  log(title, JSON.stringify(seen));
}

await converse(
  "echo",
  (socket) => socket.pipe(socket),
  (client) => client.end("hello"),
);
await converse("server ends", (socket) => socket.end("bye"), Object);
await converse(
  "destroy",
  (socket) => socket.once("data", () => socket.destroy()),
  (client) => client.write("x"),
);
await converse(
  "reset",
  (socket) => socket.once("data", () => socket.resetAndDestroy()),
  (client) => client.write("x"),
);
await converse(
  "half open",
  (socket) => socket.on("end", () => setTimeout(() => socket.end("late"), 5)),
  (client) => client.end(),
  { allowHalfOpen: true },
);
await converse("idle", Object, (client) => client.setTimeout(50, () => client.end()));

const server = net.createServer((socket) => socket.pipe(socket)).listen(0, HOST);
await once(server, "listening");
const { port } = server.address();
const withoutPort = (error) => `${error.code} ${error.errno} ${error.syscall} ${error.message.replace(port, "PORT")}`;
log(await once(net.createServer().listen(port, HOST), "listening").catch(withoutPort));
const client = net.connect({ port, host: HOST });
log(client.connecting, client.readyState, client.pending);
client.end(Buffer.alloc(150_000, 200));
let received = 0;
for await (const chunk of client) received += chunk.length;
log(received, client.bytesWritten);
await new Promise((done) => server.close(done));
log(server.listening, server.address(), await once(net.connect(port, HOST), "connect").catch(withoutPort));
log(await new Promise((done) => server.close((error) => done(error.code))), net.isIP("::1"), net.isIPv4("n1"));
try {
  net.connect(70_000, HOST);
} catch (error) {
  log(error.code);
}

const [a, b] = [dgram.createSocket("udp4"), dgram.createSocket({ type: "udp4" })];
await new Promise((done) => a.bind(0, HOST, done));
await new Promise((done) => b.bind({ port: 0, address: HOST }, done));
a.on("message", (data, from) => a.send([data, "!"], from.port, from.address));
const sent = new Promise((done) => b.send(Buffer.from("a ping"), 2, 4, a.address().port, HOST, (...all) => done(all)));
const [data, from] = await once(b, "message");
log(await sent, data, from.address, from.family, from.size, from.port === a.address().port);
log(await new Promise((done) => b.send(Buffer.alloc(70_000), a.address().port, HOST, (error) => done(error.code))));
const third = dgram.createSocket("udp4").bind(a.address().port, HOST);
log(await once(third, "listening").catch((error) => `${error.code} ${error.syscall}`));
for (const socket of [a, b, third]) socket.close();
await sleep(1);
try {
  a.send("x", 1, HOST);
} catch (error) {
  log(error.code);
}
try {
  a.remoteAddress();
} catch (error) {
  log(error.code);
}
// Node.js throws an error without a code here, if the socket was bound.
try {
  b.connect(1, HOST);
} catch {
  log("a closed socket does not connect");
}
