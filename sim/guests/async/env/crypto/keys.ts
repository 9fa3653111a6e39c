/**
 * Keys, ciphers and signatures of the simulated `node:crypto`. The host (the real Node.js that runs the simulator) does
 * the work, and each object here keeps a private handle to the host's. What depends on the host's randomness is
 * refused, which ends the run with an input error.
 */
import { hints } from "../../builtins.ts";
import { refuse, withRefused } from "../host.ts";
import { Buffer, toBuffer } from "../library/buffer.ts";
import { nativeHandle, nativeValue } from "../native.ts";

/** The host's key behind each `KeyObject`. */
const handles = new WeakMap<object, object>();

/** A key, or options that contain one, as the host takes it. */
export function nativeKey(key: any): unknown {
  if (handles.has(key)) return handles.get(key);
  return handles.has(key?.key) ? { ...key, key: handles.get(key.key) } : key;
}

export class KeyObject {
  static from(key: object): KeyObject {
    return keyObjects.get(key) as KeyObject;
  }

  equals(other: KeyObject): boolean {
    return nativeValue(nativeKey(this) as object, "equals", nativeKey(other));
  }

  export(options?: object): any {
    return nativeValue(nativeKey(this) as object, "export", options);
  }

  declare readonly type: "secret" | "public" | "private";
  declare readonly asymmetricKeyType: string | undefined;
  declare readonly asymmetricKeyDetails: { readonly modulusLength?: number } | undefined;

  get [Symbol.toStringTag](): string {
    return "KeyObject";
  }
}

/** The key inside each `CryptoKey`. */
export const keyObjects = new WeakMap<object, KeyObject>();

for (const name of ["type", "asymmetricKeyType", "asymmetricKeyDetails", "symmetricKeySize"]) {
  Object.defineProperty(KeyObject.prototype, name, {
    get(this: KeyObject) {
      return nativeValue(nativeKey(this) as object, name);
    },
  });
}

const creating =
  (method: string) =>
  (key: unknown, encoding?: string): KeyObject => {
    const created = new KeyObject();
    handles.set(created, nativeHandle("crypto", method, nativeKey(key), encoding));
    return created;
  };

export const createSecretKey = creating("createSecretKey");
export const createPublicKey = creating("createPublicKey");
export const createPrivateKey = creating("createPrivateKey");

class Cipher {
  readonly #handle: object;

  constructor(method: string, algorithm: string, key: unknown, iv: unknown, options?: object) {
    this.#handle = nativeHandle("crypto", method, algorithm, nativeKey(key), iv, options);
  }

  static {
    for (const name of ["update", "final", "getAuthTag"]) {
      Reflect.set(this.prototype, name, function (this: Cipher, ...parameters: unknown[]) {
        return nativeValue(this.#handle, name, ...parameters);
      });
    }
    for (const name of ["setAAD", "setAuthTag", "setAutoPadding"]) {
      Reflect.set(this.prototype, name, function (this: Cipher, ...parameters: unknown[]) {
        nativeHandle(this.#handle, name, ...parameters);
        return this;
      });
    }
    withRefused(this.prototype, "Cipher", "end on once pipe read write", "Use `update` and `final`, not a stream.");
  }
}

type CipherParameters = [algorithm: string, key: unknown, iv: unknown, options?: object];
export const createCipheriv = (...parameters: CipherParameters): any => new Cipher("createCipheriv", ...parameters);
export const createDecipheriv = (...parameters: CipherParameters): any => new Cipher("createDecipheriv", ...parameters);

export const RSA_PKCS1_PSS_PADDING = 6;

/** `key` is a `KeyObject`, options that contain one, or the input of `createPrivateKey`. */
function signingKeyOf(key: any): any {
  if (key instanceof KeyObject) return key;
  return key?.key instanceof KeyObject ? key.key : createPrivateKey(key);
}

/** ECDSA, DSA and RSA-PSS signatures are randomized, so they are refused. */
export function sign(algorithm: string | null | undefined, data: unknown, key: any): Buffer {
  const signingKey = signingKeyOf(key);
  const type = key?.padding === RSA_PKCS1_PSS_PADDING ? "rsa-pss" : signingKey.asymmetricKeyType;
  if (["ec", "dsa", "rsa-pss"].includes(type)) refuse(`crypto.sign with a key of type ${type}`, hints["crypto"]);
  return nativeValue("crypto", "sign", algorithm, toBuffer(data), nativeKey(key));
}

export const verify = (
  algorithm: string | null | undefined,
  data: unknown,
  key: unknown,
  signature: unknown,
): boolean => nativeValue("crypto", "verify", algorithm, toBuffer(data), nativeKey(key), toBuffer(signature));

/** `crypto.Sign` and `crypto.Verify`. */
export class Signature {
  readonly #algorithm: string;
  readonly #parts: Buffer[] = [];

  constructor(algorithm: string) {
    this.#algorithm = algorithm;
  }

  update(data: unknown, encoding?: string): this {
    this.#parts.push(Buffer.from(toBuffer(data, encoding)));
    return this;
  }

  write(data: unknown, encoding?: string): boolean {
    return Boolean(this.update(data, encoding));
  }

  end(data?: unknown, encoding?: string): this {
    return data === undefined ? this : this.update(data, encoding);
  }

  sign(key: unknown, encoding?: BufferEncoding): Buffer | string {
    const signature = sign(this.#algorithm, Buffer.concat(this.#parts), key);
    return encoding === undefined ? signature : signature.toString(encoding);
  }

  verify(key: unknown, signature: unknown, encoding?: string): boolean {
    return verify(this.#algorithm, Buffer.concat(this.#parts), key, toBuffer(signature, encoding));
  }
}
