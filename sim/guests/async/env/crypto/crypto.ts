/** `node:crypto`: randomness from the seed, and the host's deterministic algorithms. */
import type { TransformOptions } from "node:stream";
import { Buffer, toBuffer } from "../library/buffer.ts";
import { codedError } from "../errors.ts";
import { host } from "../host.ts";
import { nativeValue } from "../native.ts";
import { queueIo } from "../scheduling/loop.ts";
import * as keys from "./keys.ts";
import { fill, randomUUID } from "./random.ts";
import { Crypto } from "./subtle.ts";

type Encoding = BufferEncoding | "buffer" | undefined;

function randomInt(first: number, second?: number): number {
  const [min, max] = second === undefined ? [0, first] : [first, second];
  if (!(max > min)) throw codedError("ERR_OUT_OF_RANGE", 'The value of "max" is out of range.', RangeError);
  return min + Math.floor(host.random() * (max - min));
}

/** Also accepts a callback as its last argument. */
const withCallback =
  (compute: (...parameters: any[]) => unknown) =>
  (...parameters: any[]): unknown => {
    if (typeof parameters.at(-1) !== "function") return compute(...parameters);
    const callback = parameters.pop();
    const result = compute(...parameters);
    return queueIo(() => callback(null, result));
  };

function encoded(hex: string, encoding?: Encoding): Buffer | string {
  if (encoding === "hex") return hex;
  const bytes = Buffer.from(hex, "hex");
  return !encoding || encoding === "buffer" ? bytes : bytes.toString(encoding);
}

class Hash {
  readonly #algorithm: string;
  readonly #key: Buffer | undefined;
  #parts: Buffer[] = [];

  constructor(algorithm: string, key?: Buffer) {
    this.#algorithm = String(algorithm);
    this.#key = key;
  }

  update(data: unknown, encoding?: string): this {
    this.#parts.push(Buffer.from(toBuffer(data, encoding)));
    return this;
  }

  digest(encoding?: Encoding): Buffer | string {
    return encoded(host.hash(this.#algorithm, Buffer.concat(this.#parts), this.#key), encoding);
  }

  copy(): Hash {
    return new Hash(this.#algorithm, this.#key).update(Buffer.concat(this.#parts));
  }
}

/** As in Node.js, a hash becomes a stream when it is first used as one. Loading the streams is slow. */
function becomeStream(hash: Hash): Hash {
  const { Transform } = (require("../library/stream.ts") as typeof import("../library/stream.ts")).stream;
  const { update, digest, copy } = Hash.prototype;
  Object.setPrototypeOf(hash, Object.assign(Object.create(Transform.prototype), { update, digest, copy }));
  const options: TransformOptions = {
    transform: (chunk, _encoding, done) => done(void hash.update(chunk)),
    flush: (done) => done(null, hash.digest()),
  };
  Reflect.apply(Transform, hash, [options]);
  return hash;
}

const STREAM_MEMBERS =
  "_readableState _writableState destroy emit end off on once pause pipe read removeListener resume setEncoding write";

for (const name of STREAM_MEMBERS.split(" ")) {
  Object.defineProperty(Hash.prototype, name, {
    get(this: Hash) {
      return Reflect.get(becomeStream(this), name);
    },
  });
}

const pbkdf2Sync = (password: unknown, salt: unknown, iterations: number, length: number, digest: string): unknown =>
  encoded(host.pbkdf2(toBuffer(password), toBuffer(salt), iterations, length, digest));

const scryptSync = (password: unknown, salt: unknown, length: number, options = {}): unknown =>
  encoded(host.scrypt(toBuffer(password), toBuffer(salt), length, JSON.stringify(options)));

function timingSafeEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.byteLength === b.byteLength) return toBuffer(a).equals(toBuffer(b));
  throw codedError("ERR_CRYPTO_TIMING_SAFE_EQUAL_LENGTH", "Input buffers must have the same byte length", RangeError);
}

const hkdfSync = (digest: string, key: unknown, ...rest: unknown[]): ArrayBufferLike =>
  new Uint8Array(nativeValue("crypto", "hkdfSync", digest, keys.nativeKey(key), ...rest)).buffer;

const generateKeySync = (_type: string, { length }: { length: number }): keys.KeyObject =>
  keys.createSecretKey(fill(Buffer.alloc(length >> 3)));

const webcrypto = new Crypto();
const randomBytes = withCallback((size: number) => fill(Buffer.alloc(size)));
const { KeyObject, Signature, createCipheriv, createDecipheriv, createPrivateKey, createPublicKey, createSecretKey } =
  keys;

export const crypto = {
  webcrypto,
  subtle: webcrypto.subtle,
  getRandomValues: webcrypto.getRandomValues,
  randomUUID,
  randomBytes,
  pseudoRandomBytes: randomBytes,
  randomInt: withCallback(randomInt),
  randomFill: withCallback(fill),
  randomFillSync: fill,
  Hash,
  Hmac: Hash,
  createHash: (algorithm: string) => new Hash(algorithm),
  createHmac: (algorithm: string, key: unknown, options?: { encoding?: string }) =>
    new Hash(algorithm, key instanceof KeyObject ? key.export() : toBuffer(key, options?.encoding, "key")),
  hash: (algorithm: string, data: unknown, encoding: Encoding = "hex") =>
    new Hash(algorithm).update(data).digest(encoding),
  getHashes: () => ["md5", "sha1", "sha224", "sha256", "sha3-256", "sha3-512", "sha384", "sha512"],
  getCiphers: () => [128, 192, 256].flatMap((bits) => ["cbc", "ctr", "gcm"].map((mode) => `aes-${bits}-${mode}`)),
  getFips: () => 0,
  pbkdf2: withCallback(pbkdf2Sync),
  pbkdf2Sync,
  scrypt: withCallback(scryptSync),
  scryptSync,
  hkdf: withCallback(hkdfSync),
  hkdfSync,
  generateKey: withCallback(generateKeySync),
  generateKeySync,
  timingSafeEqual,
  KeyObject,
  createCipheriv,
  createDecipheriv,
  createPrivateKey,
  createPublicKey,
  createSecretKey,
  Sign: Signature,
  Verify: Signature,
  createSign: (algorithm: string) => new Signature(algorithm),
  createVerify: (algorithm: string) => new Signature(algorithm),
  sign: withCallback(keys.sign),
  verify: withCallback(keys.verify),
  constants: { RSA_PKCS1_PADDING: 1, RSA_PKCS1_PSS_PADDING: keys.RSA_PKCS1_PSS_PADDING, RSA_PSS_SALTLEN_DIGEST: -1 },
};
