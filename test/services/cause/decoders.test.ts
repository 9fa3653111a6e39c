/** The byte strings follow the protocols' specifications. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { HttpDecoder } from "../../../sim/wire/http.ts";
import { PlainDecoder } from "../../../sim/wire/plain.ts";
import { PostgresDecoder } from "../../../sim/wire/postgres/decoder.ts";
import { RedisDecoder } from "../../../sim/wire/redis/decoder.ts";
import { framesText } from "../../../sim/explain/data/words.ts";

const AT = { event: 1, timeNs: 1 };
const frame = (type: string, body: string): string => `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
const command = (text: string): string =>
  text.split(" ").reduce((bytes, word) => `${bytes}$${word.length}\r\n${word}\r\n`, `*${text.split(" ").length}\r\n`);

test.each([
  ["COMMIT", { applied: AT }],
  ["ROLLBACK", { isRolledBack: true }],
])("a write in a transaction is decided by its %s", (tag, expected) => {
  const decoder = new PostgresDecoder();
  const [, update] = decoder.onRequest(frame("Q", "BEGIN; UPDATE t SET a = 1\0"));
  decoder.onReply(frame("C", "BEGIN\0") + frame("C", "UPDATE 1\0") + frame("Z", "T"), AT);
  expect(update).not.toHaveProperty("applied");
  decoder.onRequest(frame("Q", "COMMIT\0"));
  decoder.onReply(frame("C", `${tag}\0`) + frame("Z", "I"), AT);
  expect(update).toMatchObject(expected);
});

test("a Redis command has no effect if its condition fails or its transaction is aborted", () => {
  const decoder = new RedisDecoder();
  const texts = ["SET l 1 NX PX 5", "MULTI", "INCR a", "EXEC", "MULTI", "INCR b", "EXEC"];
  const commands = decoder.onRequest(texts.map(command).join(""));
  decoder.onReply("$-1\r\n+OK\r\n+QUEUED\r\n*-1\r\n+OK\r\n+QUEUED\r\n*1\r\n:1\r\n", AT);
  expect(commands.filter(({ applied }) => applied).map(({ text }) => text)).toEqual(["INCR b"]);
  expect(commands[0]?.lockNs).toBe(5_000_000);
});

test("HTTP messages are the same when they arrive a byte at a time", () => {
  const decoder = new HttpDecoder("api");
  const sent = "POST /a HTTP/1.1\r\nContent-Length: 2\r\n\r\nhiGET /b HTTP/1.1\r\n\r\n";
  const requests = [...sent].flatMap((byte) => decoder.onRequest(byte));
  const chunked = "HTTP/1.1 201 Created\r\nTransfer-Encoding: chunked\r\n\r\n1\r\no\r\n1\r\nk\r\n0\r\n\r\n";
  for (const byte of `HTTP/1.1 100 Continue\r\n\r\n${chunked}HTTP/1.0 404 No\r\n\r\ngone`) decoder.onReply(byte, AT);
  expect(requests.map(({ text, reply }) => [text, reply])).toEqual([
    ["POST /a hi", { type: "status", status: 201, body: "ok" }],
    ["GET /b", { type: "status", status: 404, body: "gone" }],
  ]);
});

test("a POST is a read only if its path names one", () => {
  const verbOf = (path: string): unknown =>
    new HttpDecoder("api").onRequest(`POST ${path} HTTP/1.1\r\n\r\n`)[0]?.accesses[0]?.verb;
  expect(["/get", "/v1/getUser?id=1", "/orders/_search"].map(verbOf)).toEqual(["read", "read", "read"]);
  expect(["/put", "/listings", "/list/add", "/getOrCreate"].map(verbOf)).toEqual(Array(4).fill("change"));
});

test("the short form of a stack keeps the caller of a wrapper around a shared helper", () => {
  const brief = (frames: string): string => framesText({ frames: frames.split(" "), helpers: 1 } as never);
  expect(brief("db.js:6 api.js:5 api.js:16 db.js:15")).toBe("db.js:6 ← api.js:5 ← api.js:16");
  expect(brief("db.js:6 api.js:19 http.js:9")).toBe("db.js:6 ← api.js:19");
});

test("no bytes make a decoder throw", () => {
  const junk = fc.string({ unit: fc.constantFrom(..."\0\x01\xff\r\n*$-12 (),'=;"), maxLength: 12 });
  const sql = fc.array(
    fc.oneof(junk, fc.constantFrom("insert into t", "update t set", "from t", "where", "values", "on conflict")),
  );
  const piece = fc.oneof(
    junk,
    junk.map(command),
    fc.tuple(fc.constantFrom(..."QPBSTDCEZK"), junk).map(([type, body]) => frame(type, body)),
    sql.map((words) => frame("Q", `${words.join(" ")}\0`)),
    fc.constantFrom("GET / HTTP/1.1\r\n", "HTTP/1.1 200\r\n", "transfer-encoding: chunked\r\n\r\n"),
  );
  fc.assert(
    fc.property(fc.array(fc.tuple(piece, piece)), (turns) => {
      for (const decoder of [new PostgresDecoder(), new RedisDecoder(), new HttpDecoder(""), new PlainDecoder("")])
        for (const [request, reply] of turns) {
          for (const { text } of decoder.onRequest(request)) expect(text).toBeTypeOf("string");
          decoder.onReply(reply, AT);
        }
    }),
  );
});
