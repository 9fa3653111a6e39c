import { once } from "node:events";
import { existsSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { cases } from "../../cases.ts";
import { folders, load, moduleOf, simulate } from "./support.ts";

const folderWith = folders();
const nodeOf = (body: string) => load(join(folderWith({ "node.ts": moduleOf(body) }), "node.ts"));

test("TCP delivers a stream intact over a network that loses, duplicates and reorders", () => {
  const node = nodeOf(`const net = await import("node:net");
    if (node.id === "n1") return net.createServer((socket) => socket.pipe(socket)).listen(7);
    const socket = net.connect(7, "n1");
    let count = 0, text = "";
    const timer = setInterval(() => (count < 30 ? socket.write(count++ + "é") : (clearInterval(timer), socket.end())), 5);
    socket.setEncoding("utf8").on("data", (data) => (text += data)).on("end", () => console.log(text));`);
  const network = { latency: "1ms..50ms", loss: "20%", duplicate: "20%" };
  const sent = Array.from({ length: 30 }, (_, count) => `${count}é`).join("");
  for (let seed = 1; seed <= cases(5); seed += 1)
    expect(simulate(node, { seed, nodes: 2, duration: "600s", network }).lines).toEqual([sent]);
});

test("a connection stalls in a partition, and is reset by a peer that has restarted", () => {
  const node = nodeOf(`const net = await import("node:net");
    if (node.id === "n1") return net.createServer((socket) => socket.pipe(socket)).listen(7);
    const log = (text) => console.log(Math.floor(performance.now() / 100) / 10, String(text));
    const socket = net.connect(7, "n1").on("data", log).on("error", (error) => log(error.code));
    setTimeout(() => socket.write("a"), 1000);
    setTimeout(() => socket.write("b"), 4000);`);
  const faults = [
    { at: "900ms", for: "1s", isolate: "n1" },
    { at: "3s", for: "500ms", crash: "n1" },
  ];
  // Retransmissions follow 0.2 s, 0.6 s and 1.4 s after the write.
  expect(simulate(node, { nodes: 2, network: { latency: "1ms" }, faults }).lines).toEqual(["2.4 a", "4 ECONNRESET"]);
});

test("a later segment repairs a loss long before the retransmission timeout", () => {
  const node = nodeOf(`const net = await import("node:net");
    const log = (text) => console.log(Math.floor(performance.now()), String(text));
    if (node.id === "n1") return net.createServer((socket) => socket.on("data", log)).listen(7);
    const socket = net.connect(7, "n1");
    setTimeout(() => socket.write("a"), 1000);
    setTimeout(() => socket.write("b"), 1020);`);
  const faults = [{ at: "990ms", for: "20ms", isolate: "n1" }];
  // "b" arrives at 1,021 ms. The gap is reported 10 ms later, and filled after a round trip.
  expect(simulate(node, { nodes: 2, network: { latency: "1ms" }, faults }).lines).toEqual(["1033 ab"]);
});

test("fetch fails as in Node.js for a closed port, a loopback listener and a node that is down", () => {
  const node = nodeOf(`const http = await import("node:http");
    http.createServer((request, response) => response.end(request.socket.remoteAddress)).listen(80);
    http.createServer().listen(81, "127.0.0.1");
    if (node.id !== "n1") return;
    await new Promise((done) => setTimeout(done, 100));
    for (const host of ["n2", "10.0.0.2", "n2:81", "n2:82", "n3"])
      console.log(await fetch("http://" + host).then((response) => response.text(), (error) => error.cause.code));`);
  expect(simulate(node, { nodes: 3, duration: "11s", faults: [{ at: "50ms", crash: "n3" }] }).lines).toEqual([
    "10.0.0.1",
    "10.0.0.1",
    "ECONNREFUSED",
    "ECONNREFUSED",
    "UND_ERR_CONNECT_TIMEOUT",
  ]);
});

test("a node reaches neither this machine's sockets, nor its files, nor its environment", async () => {
  let connections = 0;
  const server = createServer((socket) => socket.destroy(void (connections += 1))).listen(0, "127.0.0.1");
  await once(server, "listening");
  const folder = folderWith({ "real.txt": "real" });
  const node = nodeOf(`const fs = await import("node:fs"), folder = ${JSON.stringify(folder)};
    console.log(fs.existsSync(folder + "/real.txt"), Object.keys(process.env).length);
    fs.mkdirSync(folder, { recursive: true });
    fs.writeFileSync(folder + "/written.txt", "", { flush: true });
    for (const host of ["127.0.0.1:${(server.address() as AddressInfo).port}", "n9"])
      await fetch("http://" + host).catch((error) => console.log(error.cause.code));`);
  const { lines } = simulate(node);
  await new Promise((done) => server.close(done));
  expect(lines).toEqual(["false 0", "ECONNREFUSED", expect.stringContaining("n9 is not a node"), "ENOTFOUND"]);
  expect([connections, existsSync(join(folder, "written.txt"))]).toEqual([0, false]);
});

test("a large HTTP body arrives even if reordering delivers most of it in one read", () => {
  const node = nodeOf(`const http = await import("node:http");
    const { text } = await import("node:stream/consumers");
    const echo = async (request, response) => response.end(await text(request));
    if (node.id === "n1") return http.createServer(echo).listen(80);
    const response = await fetch("http://n1", { method: "POST", body: "x".repeat(300_000) });
    console.log(response.status, (await response.text()).length);`);
  for (let seed = 1; seed <= cases(3); seed += 1)
    expect(simulate(node, { seed, nodes: 2, network: { latency: "1ms..50ms", fifo: false } }).lines).toEqual([
      "200 300000",
    ]);
});

test("keep-alive ends a connection to a silent peer after the delay and ten probes, and leaves a live one open", () => {
  const node = nodeOf(`const net = await import("node:net");
    if (node.id !== "n1") return net.createServer((socket) => socket.on("error", Object)).listen(7);
    for (const peer of node.peers)
      net.connect(7, peer).setKeepAlive(true, 5000).on("error", ({ code }) => console.log(peer, code, Math.floor(performance.now() / 1000)));`);
  const faults = [
    { at: "1s", crash: "n2", lose: "unsynced" },
    { at: "1s", for: "1s", crash: "n3", lose: "unsynced" },
  ];
  expect(simulate(node, { nodes: 4, duration: "40s", faults }).lines).toEqual(["n3 ECONNRESET 5", "n2 ETIMEDOUT 15"]);
});

test("a writer waits for a slow reader on a lossy network for longer than retransmission would", () => {
  const node = nodeOf(`const net = await import("node:net");
    if (node.id === "n1") return net.createServer((socket) => setTimeout(async () => {
      let size = 0;
      for await (const chunk of socket) size += chunk.length;
      console.log(size);
    }, 1_500_000)).listen(7);
    const socket = net.connect(7, "n1");
    socket.write("x".repeat(100_000));
    setTimeout(() => socket.end("x".repeat(2_900_000), () => console.log(performance.now() > 1_500_000)), 60_000);`);
  const { lines } = simulate(node, { nodes: 2, duration: "2000s", network: { latency: "1ms..5ms", loss: "2%" } });
  expect(lines).toEqual(["true", "3000000"]);
});

test("https reaches a TLS server, and a plain one that is the node's only listener", () => {
  const node = nodeOf(`const https = await import("node:https"), http = await import("node:http");
    const answer = (request, response) => response.end(request.headers.host + " " + request.socket.encrypted);
    if (node.id === "n2") return https.createServer({}, answer).listen(443);
    if (node.id === "n3") return http.createServer(answer).listen(3000);
    console.log(await (await fetch("https://n2")).text());
    https.get("https://n3", (response) => response.on("data", (text) => console.log(String(text), response.socket.encrypted)));`);
  expect(simulate(node, { nodes: 3 }).lines).toEqual(["n2 true", "n3 undefined true"]);
});

test("a node that hears no acknowledgement sends nothing new after its timeout", () => {
  const node = nodeOf(`const net = await import("node:net");
    const log = (text) => console.log(Math.floor(performance.now() / 100) / 10, text.length);
    if (node.id === "n1") return net.createServer((socket) => socket.on("data", log)).listen(7);
    const socket = net.connect(7, "n1");
    for (const time of [1000, 1100, 1300, 1400]) setTimeout(() => socket.write("x".repeat(2000)), time);`);
  const faults = [{ at: "900ms", for: "1s", block: { from: "n1", to: "n2" } }];
  const { lines } = simulate(node, { nodes: 2, network: { latency: "1ms" }, faults });
  expect(lines).toEqual(["1 2000", "1.1 2000", "2.4 4000"]);
});
