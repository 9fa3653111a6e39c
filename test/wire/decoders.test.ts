/** The expected lines are what each client was told to do, and what it returned. */
import http2 from "node:http2";
import net from "node:net";
import { once } from "node:events";
import fc from "fast-check";
import { expect, test } from "vitest";
import { describeData } from "../../sim/wire/segments.ts";
import { cases, slow } from "../cases.ts";
import { clients, follow, linesOf, piecesOf, type Client, type Piece } from "./support.ts";

const kafka = [
  "Produce orders[1] a=one, Zoë => orders[1]@0",
  "Produce orders[1] b=refused => ERROR NOT_ENOUGH_REPLICAS",
  "Produce orders[1] c=three => orders[1]@2",
  "Fetch orders[1]@0 => orders[1]@0 a=one, Zoë",
  "Fetch orders[1]@2 => orders[1]@2 c=three",
  "OffsetCommit billing orders[1]@3 => OK",
];

const expected: Record<Client, string[]> = {
  pika: [
    "basic.publish orders first",
    'basic.publish amq.topic/order.17 {"name":"Zoë"} => confirmed',
    "basic.return 312 NO_ROUTE: lost",
    "basic.get orders => first",
    "basic.nack orders #1 requeue",
    "basic.deliver orders #2 (redelivered) first",
    "basic.ack orders #2",
    'basic.deliver orders #3 {"name":"Zoë"}',
    "basic.get orders => nothing",
    "basic.get missing => ERROR 404 NOT_FOUND - no queue 'missing' in vhost '/'",
  ],
  pymongo: [
    'insert orders {_id: 1, name: "Zoë", total: 2.5, tags: ["a", null]} {_id: 2, total: 1099511627776} => OK, 2 documents',
    "update orders {_id: 1} {$inc: {total: 1}} => OK, 1 document",
    "update orders {_id: 9} {$set: {paid: true}} => OK, 0 documents",
    'find orders {_id: 1} => {_id: 1, name: "Zoë", total: 3.5, tags: ["a", null]}',
    "find orders {_id: 9} => nothing",
    "insert orders {_id: 2} => ERROR E11000 duplicate key error collection: shop.orders index: _id_ dup key: { _id: 2 }",
    "delete orders {} => OK, 2 documents",
  ],
  grpcio: [
    "shop.v1.Orders/Create order-17 => OK created",
    "shop.v1.Orders/GetOrder order-17 => ERROR NOT_FOUND no order for Zoë",
    "shop.v1.Orders/Missing order-17 => ERROR UNIMPLEMENTED Method not found!",
    "shop.v1.Orders/Watch => OK one",
  ],
  "nats.js": [
    "PUB orders.17 Zoë paid",
    "MSG orders.17 Zoë paid",
    "PUB nobody x => ERROR 503 no responders",
    'PUB jobs one => {"stream":"JOBS", "seq":1}',
    "PUB jobs two => ERROR wrong last sequence: 1",
  ],
  "librdkafka 2.0": kafka,
  "librdkafka 2.14": kafka,
  "Kafka 3.9": ["Fetch orders[0]@0 => ERROR UNKNOWN_TOPIC_ID", "Fetch orders[0]@7 => orders[0]@7 order-1-7"],
};

test("a connection that starts with Kafka's Metadata request is not PostgreSQL's", () => {
  expect(follow(piecesOf("Kafka 3.9")).protocols).toEqual(["kafka"]);
});

test("a real follower's second fetch lists no partition, and still reads that of its session", () => {
  expect(linesOf(piecesOf("Kafka 3.9")).slice(-2)).toEqual(Array(2).fill("Fetch orders[0]@19 => nothing"));
});

test.each(clients)("the session of %s is recognized on any port, and decoded", (client) => {
  expect(linesOf(piecesOf(client))).toEqual(expect.arrayContaining(expected[client]));
});

/** The first segment in each direction stays intact, because it decides the protocol. */
function changed(client: Client, change: (bytes: string, at: number) => string[]): Piece[] {
  const seen = new Set<string>();
  return piecesOf(client).flatMap(([id, isRequest, bytes], at) => {
    const isFirst = !seen.has(`${id} ${isRequest}`);
    seen.add(`${id} ${isRequest}`);
    return (isFirst ? [bytes] : change(bytes, at)).map((part): Piece => [id, isRequest, part]);
  });
}

test("the size of the segments does not matter", () => {
  const property = fc.property(fc.constantFrom(...clients), fc.integer({ min: 1, max: 40 }), (client, size) => {
    const pieces = changed(client, (bytes) => bytes.match(new RegExp(`[^]{1,${size}}`, "g")) ?? []);
    expect(linesOf(pieces)).toEqual(linesOf(piecesOf(client)));
  });
  fc.assert(property, { numRuns: cases(20) });
});

test("damaged sessions give short lines, and no exception", slow, () => {
  const byte = fc.oneof(fc.nat(255), fc.constantFrom(0, 0x7f, 0x80, 0xff));
  const edits = fc.array(fc.tuple(fc.nat(50), fc.nat(400), byte), { minLength: 1, maxLength: 30, size: "max" });
  const property = fc.property(fc.constantFrom(...clients), edits, (client, all) => {
    const damage = (bytes: string, piece: number): string[] => {
      const buffer = Buffer.from(bytes, "latin1");
      for (const [, at, value] of all.filter(([one]) => one === piece)) buffer[at % buffer.length] = value;
      return [buffer.toString("latin1")];
    };
    for (const line of linesOf(changed(client, damage))) expect(line.length).toBeLessThan(5_000);
  });
  fc.assert(property, { numRuns: cases(300) });
});

test("a write counts as applied only if the server confirmed that it changed something", () => {
  const applied = (client: Client) => follow(piecesOf(client)).operations.filter((one) => one.applied !== undefined);
  expect(applied("pymongo").map(({ statement }) => statement)).toEqual([
    "insert orders",
    "update orders",
    "delete orders",
  ]);
  expect(applied("librdkafka 2.14").flatMap(({ values }) => values)).toEqual(["a=one", "Zoë", "c=three"]);
});

test("Node.js's HTTP/2, whose headers are Huffman-coded and indexed, is decoded", async () => {
  const pieces: Piece[] = [];
  const inner = http2.createServer((request, response) =>
    response.writeHead(request.method === "PUT" ? 409 : 200).end(),
  );
  const server = net.createServer((socket) => inner.emit("connection", socket)).listen(0, "127.0.0.1");
  const relay = net.createServer((socket) => {
    const upstream = net.connect((server.address() as net.AddressInfo).port, "127.0.0.1");
    socket.on("data", (bytes) => pieces.push([0, true, bytes.toString("latin1")])).pipe(upstream);
    upstream.on("data", (bytes) => pieces.push([0, false, bytes.toString("latin1")])).pipe(socket);
    for (const one of [socket, upstream]) one.on("error", () => {});
  });
  await Promise.all([once(server, "listening"), once(relay.listen(0, "127.0.0.1"), "listening")]);
  const client = http2.connect(`http://127.0.0.1:${(relay.address() as net.AddressInfo).port}`);
  // With enough common letters, the code is shorter than the plain text.
  const path = `/${"e".repeat(250)}${Array.from({ length: 94 }, (_, at) => String.fromCodePoint(33 + at)).join("")}`;
  for (const method of ["GET", "PUT", "PUT"])
    await once(client.request({ ":method": method, ":path": path }).end().resume(), "close");
  for (const one of [client, relay, server]) one.close();
  expect(linesOf(pieces)).toEqual([`GET ${path} => 200`, `PUT ${path} => 409`, `PUT ${path} => 409`]);
});

test("an unknown protocol shows its text, and TLS only its size", () => {
  // The start of a ZooKeeper session has the same length prefix as Kafka's requests.
  expect(follow([[0, true, `\0\0\0-${"\0".repeat(45)}`]]).protocols).toEqual(["plain"]);
  expect(describeData({ base64: btoa("\0\0\0\x01/locks/a\0\x02") })).toBe("14 bytes: /locks/a");
  const sslRequest = "\0\0\0\x08\x04\xd2\x16/";
  const pieces: Piece[] = [
    [0, true, sslRequest],
    [0, false, "S"],
    [0, true, "\x16\x03\x01\0\x04\x01abc"],
  ];
  expect(linesOf(pieces)).toEqual(["9 bytes of TLS"]);
});

test.each(["0\r\n\r\n", "0\r\nServer-Timing: db;dur=5\r\n\r\n", "000;done\r\n\r\n"])(
  "the next HTTP response is decoded after a chunked body that ends with %j",
  (ending) => {
    const lines = linesOf([
      [1, true, "GET /a HTTP/1.1\r\n\r\n"],
      [1, false, `HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\n${ending}`],
      [1, true, "GET /b HTTP/1.1\r\n\r\n"],
      [1, false, "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nsecond"],
    ]);
    expect(lines).toEqual([expect.stringMatching(/\/a => .*first/), expect.stringMatching(/\/b => .*second/)]);
  },
);
