/** `node:util`. */
import { codedError, requireFunction, systemErrors } from "../errors.ts";
import { extracted, format } from "./format.ts";
import { host } from "../host.ts";
import { TextDecoder, TextEncoder } from "./text.ts";
import { nextTick } from "../scheduling/timers.ts";

type AnyFunction = (...parameters: any[]) => any;

const custom = Symbol.for("nodejs.util.promisify.custom");

function promisify(original: any): AnyFunction {
  requireFunction(original, "original");
  if (original[custom] !== undefined) return original[custom];
  function promisified(this: unknown, ...parameters: unknown[]): Promise<unknown> {
    return new Promise((resolve, reject) => {
      original.call(this, ...parameters, (error: unknown, value: unknown) => (error ? reject(error) : resolve(value)));
    });
  }
  return Object.assign(promisified, { [custom]: promisified });
}

const callbackify = (original: AnyFunction): AnyFunction =>
  function callbackified(this: unknown, ...parameters: any[]): void {
    const callback = parameters.pop();
    original.apply(this, parameters).then(
      (value: unknown) => nextTick(callback, null, value),
      (error: unknown) =>
        nextTick(callback, error || codedError("ERR_FALSY_VALUE_REJECTION", "Promise was rejected with falsy value")),
    );
  };

function inherits(Kind: AnyFunction, Parent: AnyFunction): void {
  Object.defineProperty(Kind, "super_", { value: Parent, writable: true, configurable: true });
  Object.setPrototypeOf(Kind.prototype, Parent.prototype);
}

const hasTag = (tag: string) => (value: unknown) => Object.prototype.toString.call(value) === `[object ${tag}]`;
const isBoxed = (tag: string) => (value: unknown) => typeof value === "object" && hasTag(tag)(value);
const isBound = (value: unknown): boolean => Function.prototype.toString.call(value).endsWith("{ [native code] }");
const tags = `ArrayBuffer BigInt64Array BigUint64Array DataView Date Float32Array Float64Array CryptoKey KeyObject
  Int8Array Int16Array Int32Array Map Promise RegExp Set SharedArrayBuffer Uint8Array Uint8ClampedArray Uint16Array Uint32Array
  WeakMap WeakSet`;

const types = {
  ...Object.fromEntries(tags.split(/\s+/).map((tag) => [`is${tag}`, hasTag(tag)])),
  ...Object.fromEntries(
    ["BigInt", "Boolean", "Number", "String", "Symbol"].map((tag) => [`is${tag}Object`, isBoxed(tag)]),
  ),
  isAsyncFunction: (value: unknown) =>
    (hasTag("AsyncFunction")(value) || hasTag("AsyncGeneratorFunction")(value)) && !isBound(value),
  isGeneratorFunction: (value: unknown) =>
    hasTag("GeneratorFunction")(value) || hasTag("AsyncGeneratorFunction")(value),
  isMapIterator: hasTag("Map Iterator"),
  isSetIterator: hasTag("Set Iterator"),
  isModuleNamespaceObject: hasTag("Module"),
  isExternal: () => false,
  isNativeError: hasTag("Error"),
  isGeneratorObject: hasTag("Generator"),
  isArgumentsObject: hasTag("Arguments"),
  isArrayBufferView: ArrayBuffer.isView,
  isAnyArrayBuffer: (value: unknown) => value instanceof ArrayBuffer || value instanceof SharedArrayBuffer,
  isTypedArray: (value: unknown) => ArrayBuffer.isView(value) && !(value instanceof DataView),
  isBoxedPrimitive: (value: unknown) => [Number, String, Boolean, BigInt, Symbol].some((Kind) => value instanceof Kind),
  isProxy: () => false,
};

function isDeepStrictEqual(a: unknown, b: unknown): boolean {
  return require("assert/build/internal/util/comparisons.js").isDeepStrictEqual(a, b);
}

const inspect = Object.assign((value: unknown, ...options: any[]) => extracted().inspect(value, ...options), {
  custom: Symbol.for("nodejs.util.inspect.custom"),
});
for (const name of ["defaultOptions", "colors", "styles"]) {
  Object.defineProperty(inspect, name, {
    get: () => Reflect.get(extracted().inspect, name),
    set(value) {
      Reflect.set(extracted().inspect, name, value);
    },
  });
}

const debuglog = (): AnyFunction => Object.assign(() => undefined, { enabled: false });

export const util = {
  format,
  formatWithOptions: (options: object, ...values: unknown[]) => extracted().formatWithOptions(options, ...values),
  stripVTControlCharacters: (text: string) => extracted().stripVTControlCharacters(text),
  styleText: (_style: unknown, text: string) => text,
  inspect,
  promisify: Object.assign(promisify, { custom }),
  callbackify,
  inherits,
  deprecate: (original: AnyFunction) => original,
  debuglog,
  debug: debuglog,
  isDeepStrictEqual,
  parseArgs: (config?: object) =>
    JSON.parse(host.parseArgs(JSON.stringify({ args: process.argv.slice(2), ...config }))),
  types,
  TextDecoder,
  TextEncoder,
  // Deprecated, but older packages still call them.
  isArray: Array.isArray,
  isBoolean: (value: unknown) => typeof value === "boolean",
  isBuffer: (value: unknown) => Buffer.isBuffer(value),
  isDate: hasTag("Date"),
  isError: (value: unknown) => value instanceof Error,
  isFunction: (value: unknown) => typeof value === "function",
  isNull: (value: unknown) => value === null,
  isNullOrUndefined: (value: unknown) => value === null || value === undefined,
  isNumber: (value: unknown) => typeof value === "number",
  isObject: (value: unknown) => typeof value === "object" && value !== null,
  isRegExp: hasTag("RegExp"),
  isString: (value: unknown) => typeof value === "string",
  isUndefined: (value: unknown) => value === undefined,
  isPrimitive: (value: unknown) => Object(value) !== value,
  isSymbol: (value: unknown) => typeof value === "symbol",
  _extend: Object.assign,
  toUSVString: (text: unknown) => String(text).replace(/\p{Surrogate}/gu, "\uFFFD"),
  aborted: (signal: AbortSignal) =>
    new Promise<unknown>((resolve) =>
      signal.aborted ? resolve(undefined) : signal.addEventListener("abort", resolve),
    ),
  getSystemErrorName: (errno: number) =>
    Object.entries(systemErrors).find(([, [number]]) => number === errno)?.[0] ?? `Unknown system error ${errno}`,
  parseEnv: (text: string) => JSON.parse(host.parseEnv(text)),
};
