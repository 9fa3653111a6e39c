// What compiling must not change, and the members of `fs`, `events` and `crypto` that packages rely on.
import crypto from "node:crypto";
import { addAbortListener, EventEmitter, errorMonitor, once } from "node:events";
import fs from "node:fs";
import { types } from "node:util";
import zlib from "node:zlib";

const methods = { async plain(_a = ")", _b = () => {}) {}, async *stream() {} };
const functions = [async ({ a }) => a, methods.plain, methods.plain.bind(null), methods.stream, () => async () => {}];
for (const one of functions) console.log(one.constructor.name, one[Symbol.toStringTag], types.isAsyncFunction(one));
console.log(functions[0] instanceof Object.getPrototypeOf(methods.plain).constructor, String(methods.stream()));

function Queue() {
  // oxlint-disable-next-line no-shadow
  return class Queue {};
}
console.log(Queue().name, this);

const attempt = async (act) =>
  Promise.resolve()
    .then(act)
    .catch(({ code, name }) => code || name);
fs.writeFileSync("a", "x", { mode: 0o600 });
fs.linkSync("a", "b");
console.log(fs.statSync("b").nlink, fs.statSync("b").mode.toString(8), fs.statSync("b", { bigint: true }).size);
console.log(await attempt(() => fs.readSync(fs.openSync("a"), Buffer.alloc(2), 0, 10, 0)));
console.log(await attempt(() => fs.promises.writeFile("c", "x", { signal: AbortSignal.abort() })), fs.existsSync("c"));
fs.cpSync("a", "d/e/f");
fs.cpSync("d", "g", { recursive: true });
console.log(await attempt(() => fs.cpSync("d", "d/copy", { recursive: true })));
for await (const entry of await fs.promises.opendir("g/e"))
  console.log(entry.name, await attempt(() => fs.readlinkSync("a")));

addAbortListener(AbortSignal.abort(), () => console.log("already aborted"));
console.log("listening");
await Promise.resolve();

const emitter = new EventEmitter({ captureRejections: true }).on("job", async () => Promise.reject(new Error("lost")));
emitter.on(errorMonitor, ({ message }) => console.log("monitor", message)).emit("job");
console.log((await once(emitter, "error"))[0].message);

const { subtle } = globalThis.crypto;
const hex = (bytes) => Buffer.from(bytes).toString("hex");
const [salt, data] = [Buffer.from("salt"), Buffer.from("é€", "utf8")];
const password = await subtle.importKey("raw", data, "PBKDF2", false, ["deriveKey"]);
const derivation = { name: "PBKDF2", hash: "SHA-256", salt, iterations: 10 };
const mac = await subtle.deriveKey(derivation, password, { name: "HMAC", hash: "SHA-256" }, true, ["sign"]);
const aes = await subtle.deriveKey(derivation, password, { name: "AES-GCM", length: 128 }, true, [
  "encrypt",
  "decrypt",
]);
const gcm = { name: "AES-GCM", iv: Buffer.alloc(12) };
const sealed = await subtle.encrypt(gcm, aes, data);
console.log(hex(await subtle.sign("HMAC", mac, data)), hex(sealed), hex(await subtle.decrypt(gcm, aes, sealed)));
console.log(await attempt(() => subtle.decrypt(gcm, aes, Buffer.alloc(20))));
const der = Buffer.from(`302e020100300506032b657004220420${"07".repeat(32)}`, "hex");
const key = crypto.createPrivateKey({ key: der, format: "der", type: "pkcs8" });
console.log(
  crypto.verify(null, data, crypto.createPublicKey(key), crypto.sign(null, data, key)),
  key.asymmetricKeyType,
);

const gzip = zlib.createGzip();
gzip.write("flushed");
gzip.flush();
console.log(String((await once(gzip.pipe(zlib.createGunzip()), "data"))[0]));
const form = new FormData();
form.append("file", new Blob([data]), "a.txt");
console.log(await (await new Response(form).formData()).get("file").text());

async function* rows() {}
const up = Object.getPrototypeOf;
const iteratorPrototype = up(up(rows.prototype));
console.log(up(up(up(rows()))) === iteratorPrototype, Object.hasOwn(iteratorPrototype, Symbol.asyncIterator));
console.log(up(rows.prototype) === up(rows).prototype, up(up(rows()))[Symbol.toStringTag]);
