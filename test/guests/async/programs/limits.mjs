// Back-pressure, and the limits of an HTTP server and an agent.
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const host = "127.0.0.1";
const listen = async (server) => (await once(server.listen(0, host), "listening"), server.address().port);

/** The status lines with which a server answers these bytes before it closes the connection. */
async function answers(options, bytes, prepare = Object) {
  const server = http.createServer(options, (request, response) => request.resume().on("end", () => response.end()));
  prepare(server);
  const socket = net.connect(await listen(server), host);
  socket.write(bytes);
  const reply = await text(socket);
  server.close();
  return reply.match(/HTTP\/1\.1 .*/g).join(", ");
}

const GET = "GET / HTTP/1.1\r\nHost: a\r\n";
const LAST = "Connection: close\r\n\r\n";
const quick = { requestTimeout: 60, headersTimeout: 30, connectionsCheckingInterval: 10 };
console.log("half a head", await answers(quick, GET));
console.log("half a body", await answers(quick, `${GET}Content-Length: 9\r\n\r\nabc`));
console.log("large head", await answers({}, `${GET}A: ${"x".repeat(17_000)}\r\n${LAST}`));
console.log("allowed head", await answers({ maxHeaderSize: 20_000 }, `${GET}A: ${"x".repeat(17_000)}\r\n${LAST}`));
console.log("no host", await answers({}, "GET / HTTP/1.1\r\n\r\n"));
console.log("expectation", await answers({}, `${GET}Expect: more\r\n${LAST}`));
const decline = (server) => server.on("checkContinue", (_, response) => response.writeHead(413).end());
console.log("continue", await answers({}, `${GET}Expect: 100-continue\r\nContent-Length: 1\r\n\r\n`, decline));
console.log("too many", await answers({}, `${GET}\r\n${GET}${LAST}`, (server) => (server.maxRequestsPerSocket = 1)));

// A reader that stops blocks its writer, and gets every byte once it goes on.
const sink = net.createServer({ pauseOnConnect: true });
const writer = net.connect(await listen(sink), host);
const [reader] = await once(sink, "connection");
let sent = 0;
for (let isAccepted = true; isAccepted && sent < 64; sent += 1) {
  const written = new Promise((done) => writer.write(Buffer.alloc(2 ** 20), () => done(true)));
  isAccepted = await Promise.race([written, sleep(200, false)]);
}
writer.end();
let received = 0;
for await (const chunk of reader) received += chunk.length;
console.log("blocked", sent < 64, "delivered", received === sent * 2 ** 20);
sink.close();

const server = http.createServer(async (request, response) => {
  if (request.url === "/large") {
    console.log("write", response.write(Buffer.alloc(2 ** 20)), response.writableNeedDrain);
    await once(response, "drain");
  }
  response.write("body");
  response.addTrailers({ Sum: "7", Part: ["a", "b"], Name: "café" });
  response.end();
});
const port = await listen(server);
const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
const get = async (path) => (await once(http.get({ host, port, path, agent }), "response"))[0];
const sizes = () =>
  [agent.sockets, agent.freeSockets, agent.requests].map((table) => Object.values(table).flat().length);
const first = await get("/");
const second = get("/large");
await sleep(20);
console.log("an unread response keeps its socket", sizes());
console.log(await text(first), first.trailers, first.rawTrailers.length, (await text(await second)).length);
await sleep(20);
console.log("afterwards", sizes());
agent.destroy();
server.close();
