import assert from "node:assert/strict";
import crypto from "node:crypto";
import path from "node:path";
import querystring from "node:querystring";
import { createInterface } from "node:readline";
import Stream, { Readable, Transform, Writable } from "node:stream";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import url from "node:url";
import util from "node:util";
import zlib from "node:zlib";

const { log } = console;
const attempt = (act) => {
  try {
    return act();
  } catch (error) {
    return `${error.name} ${error.code}`;
  }
};

const bytes = Buffer.from("héllo?>~ ✓");
log(["hex", "base64", "base64url", "latin1"].map((encoding) => bytes.toString(encoding)).join(" "));
log(Buffer.from(bytes.toString("base64url"), "base64url").equals(bytes), Buffer.byteLength("✓"), bytes.subarray(0, 3));
const numbers = Buffer.alloc(12);
numbers.writeBigUint64BE(2n ** 40n);
numbers.writeInt32LE(-2, 8);
log(JSON.stringify(numbers), attempt(() => numbers.readUInt32BE(10)).split(" ")[0], btoa("ab"), atob("YWI="));

const decoder = new TextDecoder();
log(decoder.decode(bytes.subarray(0, 2), { stream: true }) + decoder.decode(bytes.subarray(2)));
log(new TextEncoder().encodeInto("a✓", new Uint8Array(3)), decoder.decode(new Uint8Array([239, 187, 191, 65])));
log(attempt(() => new TextDecoder("utf-8", { fatal: true }).decode(new Uint8Array([255]))));
const decodeChunks = (label, fatal, ...chunks) => {
  const streaming = new TextDecoder(label, { fatal });
  return (
    chunks.map((chunk) => streaming.decode(Uint8Array.from(chunk), { stream: true })).join("") + streaming.decode()
  );
};
log(
  attempt(() => decodeChunks("utf-8", true, [0xe2, 0x82])),
  attempt(() => decodeChunks("utf-8", true, [0xe2], [65])),
);
log(decodeChunks("utf-8", true, [0xef], [0xbf, 0xbd]), decodeChunks("utf-16le", false, [65, 0, 66]));
log(
  decodeChunks("windows-1252", false, [0xe9]),
  attempt(() => new TextDecoder("none")),
  attempt(() => decoder.decode(1)),
);
log(decoder.decode(Uint8Array.of(65).buffer), decoder.decode(new DataView(Uint8Array.of(65, 66).buffer, 1)));
const marked = Buffer.from("\uFEFFA");
log((await new Blob([marked]).text()).length, (await text(Readable.from([marked]))).length);

const original = { date: new Date(0), map: new Map([[1, { a: [1n] }]]), set: new Set("ab"), bytes: Uint8Array.of(1) };
original.self = original;
log(
  structuredClone(original),
  attempt(() => structuredClone(() => 1)),
);
log("%s has %d items: %j", "list", 2, [1, 2], { nested: { deep: { deeper: { deepest: 1 } } } }, null, undefined);
log(util.isDeepStrictEqual({ a: [1] }, { a: [1] }), util.types.isPromise(Promise.resolve()));
log(JSON.stringify(util.parseArgs({ args: ["--port", "80"], options: { port: { type: "string" } } })));
log(attempt(() => assert.deepEqual({ a: 1 }, { a: "1" })));

class NotLeader extends Error {
  static of = () => new NotLeader();
  name = this.constructor.name;
}
log(NotLeader.of().name);

const address = new URL("../kv/a b?x=1&y=%E2%9C%93+z&x=2#top", "http://user@N1:8080/api/v1/");
log(address.href, address.host, address.searchParams.getAll("x"), address.searchParams.get("y"));
address.searchParams.set("x", "a&b");
address.port = 80;
log(
  String(address),
  JSON.stringify([...address.searchParams]),
  attempt(() => new URL("nothing")),
);
log(url.parse("/a/b?c=1", true).query.c, { ...querystring.parse("a=1&a=2") }, querystring.stringify({ a: [1, "x y"] }));
log(path.join("a", "../b", "c.txt"), path.parse("/a/b.tar.gz"), path.relative("/a/b", "/a/c"));

log(crypto.createHash("sha256").update("a").update(Buffer.from("b")).digest("base64"));
log(crypto.createHmac("sha1", "key").update("text").digest("hex"), crypto.pbkdf2Sync("p", "s", 2, 8, "sha256"));
log(Buffer.from(await crypto.subtle.digest("SHA-1", bytes)).toString("hex"), crypto.randomBytes(5).length);
log(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/.test(globalThis.crypto.randomUUID()));
log(zlib.gunzipSync(zlib.gzipSync(bytes)).toString(), zlib.inflateSync(Buffer.from("eJxLTEoGAAJNASc=", "base64")));

const date = new Date(2024, 1, 29, 13, 5);
log(date, String(date), date.getHours(), Date.parse("2024-02-29T13:05"), Date.parse("Feb 29 2024"));
log(new Date().constructor === Date, date instanceof Date, JSON.stringify({ date }));

log(Stream === Readable, new Readable() instanceof Stream, "read" in new Stream());
const seen = [];
await pipeline(
  Readable.from(["a", "b", "c"]),
  new Transform({ transform: (chunk, _, done) => done(null, String(chunk).toUpperCase()) }),
  new Writable({ highWaterMark: 1, write: (chunk, _, done) => setImmediate(() => done(void seen.push(`${chunk}`))) }),
);
log(seen.join(""), await text(Readable.from([bytes])));
const failing = new Readable({ read: () => failing.destroy(new Error("broken")) });
log(await pipeline(failing, new Writable()).catch((error) => error.message));
for await (const line of createInterface({ input: Readable.from(["one\r\ntw", "o\n\nthree"]) })) log(`[${line}]`);

const checksum = crypto.createHash("sha1");
await pipeline(Readable.from(["a", "b"]), checksum);
log(checksum.read().toString("hex"));
const plain = new Uint8Array(2);
log(bytes.copy(plain), plain, bytes.subarray(0, 2).equals(plain), bytes.indexOf(plain.subarray(1)));
Object.assign(process.env, { FSYNC: true, PEERS: ["n1", "n2"] });
log([process.env.FSYNC, process.env.PEERS]);
const halves = Readable.toWeb(Readable.from(["a\ud83d", "\ude00"])).pipeThrough(new TextEncoderStream());
log(await text(halves.pipeThrough(new TextDecoderStream())));
