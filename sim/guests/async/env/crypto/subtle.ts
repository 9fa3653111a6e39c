/**
 * The Web Crypto API, built on the keys and ciphers of the simulated `node:crypto`.
 *
 * Not modelled, and refused when used: the algorithms in `REFUSED_ALGORITHMS`, `wrapKey` and `unwrapKey`, generating
 * key pairs, importing raw elliptic-curve keys, and randomized signatures (ECDSA and RSA-PSS can only be verified).
 *
 * A refusal (`refuse`) ends the run with an input error, which says that the feature is not simulated. `host.hash` and
 * `nativeValue` call the real `node:crypto` outside the simulated context.
 */
import { hints } from "../../builtins.ts";
import { host, refuse, withRefused } from "../host.ts";
import { Buffer, toBuffer } from "../library/buffer.ts";
import { DOMException } from "../library/event-target.ts";
import { nativeValue } from "../native.ts";
import * as keys from "./keys.ts";
import { fill, randomUUID } from "./random.ts";

const SUPPORTED_ALGORITHMS =
  "AES-CBC AES-CTR AES-GCM ECDSA Ed25519 HKDF HMAC PBKDF2 RSA-PSS RSASSA-PKCS1-v1_5 SHA-1 SHA-256 SHA-384 SHA-512";
/** Node.js implements these too, so using one is a refusal and not a `NotSupportedError`. */
const REFUSED_ALGORITHMS = /^(AES-KW|ECDH|Ed448|RSA-OAEP|X25519|X448)$/i;

/** An algorithm as an object, with its name and that of its hash in their standard spelling. */
function normalized(given: any): any {
  const algorithm = typeof given === "string" ? { name: given } : given;
  const name = SUPPORTED_ALGORITHMS.split(" ").find(
    (known) => known.toUpperCase() === String(algorithm.name).toUpperCase(),
  );
  if (name === undefined && !REFUSED_ALGORITHMS.test(algorithm.name)) {
    throw new DOMException("Unrecognized algorithm name", "NotSupportedError");
  }
  if (name === undefined) return refuse(`crypto.subtle with ${algorithm.name}`, hints["crypto"]);
  return { ...algorithm, name, ...(algorithm.hash !== undefined && { hash: normalized(algorithm.hash) }) };
}

const hashName = (hash?: { name: string }): string | undefined => hash?.name.replace("-", "");
const arrayBufferOf = (bytes: Uint8Array): ArrayBuffer => new Uint8Array(bytes).buffer;

export class CryptoKey {
  readonly type: string;
  readonly algorithm: any;
  readonly extractable: boolean;
  readonly usages: readonly string[];

  constructor(key: keys.KeyObject, algorithm: any, extractable: boolean, usages: readonly string[]) {
    const size = key.type === "secret" ? { length: key.export().length * 8 } : key.asymmetricKeyDetails;
    this.type = key.type;
    this.algorithm = /^(HMAC|AES|RSA)/.test(algorithm.name) ? { ...algorithm, ...size } : algorithm;
    this.extractable = extractable;
    this.usages = [...usages];
    keys.keyObjects.set(this, key);
  }

  get [Symbol.toStringTag](): string {
    return "CryptoKey";
  }
}

/** Unwraps a `CryptoKey`, after checking that it is for this algorithm and permits this usage. */
function keyFor(usage: string, { name }: { name: string }, key: CryptoKey): keys.KeyObject {
  if (key.algorithm.name === name && key.usages.includes(usage)) return keys.KeyObject.from(key);
  throw new DOMException(`Unable to use this key to ${usage}`, "InvalidAccessError");
}

function importKeyObject(format: string, data: any, name: string): keys.KeyObject {
  if (format === "spki") return keys.createPublicKey({ key: toBuffer(data), format: "der", type: format });
  if (format === "pkcs8") return keys.createPrivateKey({ key: toBuffer(data), format: "der", type: format });
  // In a JSON Web Key, the type "oct" is a secret key, and only a private key has `d`.
  if (format === "jwk" && data.kty !== "oct") {
    const createKey = data.d === undefined ? keys.createPublicKey : keys.createPrivateKey;
    return createKey({ key: data, format });
  }

  if (/^(EC|Ed)/.test(name)) refuse(`crypto.subtle.importKey("raw") with ${name}`, "Use spki or jwk.");
  return keys.createSecretKey(format === "jwk" ? Buffer.from(data.k, "base64url") : toBuffer(data));
}

/** The key with the options that `sign` and `verify` of `node:crypto` need for this algorithm. */
function signatureParameters(
  usage: string,
  algorithm: any,
  key: CryptoKey,
): [hash: string | undefined, options: object] {
  const padding = algorithm.name === "RSA-PSS" && {
    padding: keys.RSA_PKCS1_PSS_PADDING,
    saltLength: algorithm.saltLength,
  };
  // Web Crypto's ECDSA signatures are r and s concatenated (IEEE P1363), whereas `node:crypto` defaults to DER.
  const options = { key: keyFor(usage, algorithm, key), dsaEncoding: "ieee-p1363", ...padding };
  return [hashName(algorithm.hash ?? key.algorithm.hash), options];
}

const hmac = (usage: string, key: CryptoKey, data: unknown): Buffer =>
  Buffer.from(
    host.hash(hashName(key.algorithm.hash) as string, toBuffer(data), keyFor(usage, { name: "HMAC" }, key).export()),
    "hex",
  );

function deriveBytes(usage: string, algorithm: any, key: CryptoKey, bits: number): Buffer {
  const { name, hash, salt, info, iterations } = algorithm;
  const secret = keyFor(usage, algorithm, key).export();
  return name === "HKDF"
    ? nativeValue("crypto", "hkdfSync", hashName(hash), secret, toBuffer(salt), toBuffer(info), bits / 8)
    : nativeValue("crypto", "pbkdf2Sync", secret, toBuffer(salt), iterations, bits / 8, hashName(hash));
}

/** AES. With GCM, the authentication tag follows the ciphertext in the same buffer. */
function runCipher(usage: "encrypt" | "decrypt", algorithm: any, key: CryptoKey, data: Buffer): ArrayBuffer {
  const { name, iv, counter, additionalData, tagLength = 128 } = algorithm;
  const tagBytes = name === "AES-GCM" ? tagLength / 8 : 0;
  const createCipher = usage === "encrypt" ? keys.createCipheriv : keys.createDecipheriv;
  const cipher = createCipher(
    `aes-${key.algorithm.length}-${name.slice("AES-".length)}`.toLowerCase(),
    keyFor(usage, algorithm, key),
    toBuffer(iv ?? counter),
    tagBytes > 0 ? { authTagLength: tagBytes } : {},
  );
  if (additionalData !== undefined) cipher.setAAD(toBuffer(additionalData));

  if (usage === "encrypt") {
    const parts = [cipher.update(data), cipher.final()];
    if (tagBytes > 0) parts.push(cipher.getAuthTag());
    return arrayBufferOf(Buffer.concat(parts));
  }

  try {
    if (tagBytes > 0) cipher.setAuthTag(data.subarray(-tagBytes));
    return arrayBufferOf(Buffer.concat([cipher.update(data.subarray(0, data.length - tagBytes)), cipher.final()]));
  } catch {
    throw new DOMException("The operation failed for an operation-specific reason", "OperationError");
  }
}

/** An HMAC key has the size of its hash's block by default. */
const keyBitsOf = ({ length, hash }: any): number => length ?? (/384|512/.test(hash?.name) ? 1024 : 512);

export class SubtleCrypto {
  async digest(algorithm: unknown, data: unknown): Promise<ArrayBuffer> {
    return arrayBufferOf(Buffer.from(host.hash(hashName(normalized(algorithm)) as string, toBuffer(data)), "hex"));
  }

  async importKey(
    format: string,
    data: unknown,
    given: unknown,
    extractable: boolean,
    usages: string[],
  ): Promise<CryptoKey> {
    const algorithm = normalized(given);
    return new CryptoKey(importKeyObject(format, data, algorithm.name), algorithm, extractable, usages);
  }

  async exportKey(format: string, key: CryptoKey): Promise<unknown> {
    if (!key.extractable) throw new DOMException("key is not extractable", "InvalidAccessException");
    const inner = keys.KeyObject.from(key);
    if (format === "jwk") return { key_ops: [...key.usages], ext: true, ...inner.export({ format }) };
    return arrayBufferOf(inner.export(format === "raw" ? undefined : { format: "der", type: format }));
  }

  async generateKey(given: unknown, extractable: boolean, usages: string[]): Promise<CryptoKey> {
    const algorithm = normalized(given);
    if (!/^(AES|HMAC)/.test(algorithm.name)) {
      refuse(`crypto.subtle.generateKey with ${algorithm.name}`, hints["crypto"]);
    }
    return new CryptoKey(
      keys.createSecretKey(fill(Buffer.alloc(keyBitsOf(algorithm) / 8))),
      algorithm,
      extractable,
      usages,
    );
  }

  async sign(given: unknown, key: CryptoKey, data: unknown): Promise<ArrayBuffer> {
    const algorithm = normalized(given);
    if (algorithm.name === "HMAC") return arrayBufferOf(hmac("sign", key, data));
    const [hash, options] = signatureParameters("sign", algorithm, key);
    return arrayBufferOf(keys.sign(hash, data, options));
  }

  async verify(given: unknown, key: CryptoKey, signature: unknown, data: unknown): Promise<boolean> {
    const algorithm = normalized(given);
    if (algorithm.name === "HMAC") return hmac("verify", key, data).equals(toBuffer(signature));
    const [hash, options] = signatureParameters("verify", algorithm, key);
    return keys.verify(hash, data, options, signature);
  }

  async deriveBits(algorithm: unknown, key: CryptoKey, bits: number): Promise<ArrayBuffer> {
    return arrayBufferOf(deriveBytes("deriveBits", normalized(algorithm), key, bits));
  }

  async deriveKey(
    algorithm: unknown,
    key: CryptoKey,
    derivedAlgorithm: unknown,
    extractable: boolean,
    usages: string[],
  ): Promise<CryptoKey> {
    const secret = deriveBytes("deriveKey", normalized(algorithm), key, keyBitsOf(normalized(derivedAlgorithm)));
    return new CryptoKey(keys.createSecretKey(secret), normalized(derivedAlgorithm), extractable, usages);
  }

  async encrypt(algorithm: unknown, key: CryptoKey, data: unknown): Promise<ArrayBuffer> {
    return runCipher("encrypt", normalized(algorithm), key, toBuffer(data));
  }

  async decrypt(algorithm: unknown, key: CryptoKey, data: unknown): Promise<ArrayBuffer> {
    return runCipher("decrypt", normalized(algorithm), key, toBuffer(data));
  }
}

withRefused(SubtleCrypto.prototype, "crypto.subtle", "wrapKey unwrapKey");

export class Crypto {
  readonly subtle = new SubtleCrypto();
  readonly CryptoKey = CryptoKey;
  readonly getRandomValues = (view: ArrayBufferView): ArrayBufferView => fill(view);
  readonly randomUUID = randomUUID;
}
