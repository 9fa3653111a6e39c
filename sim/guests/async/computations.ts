import type { Codec, Computations } from "./bridge.ts";
import { builtin } from "../../platform/machine.ts";
import { BaseFiles } from "./modules/base-files.ts";
import { OnDemandModules } from "./modules/on-demand.ts";
import type { Sources } from "./sources.ts";

const urlFields = "href origin protocol username password host hostname port pathname search hash".split(" ");

function parseUrl(input: string, base?: string, field?: string, value?: string): string {
  if (!URL.canParse(input, base)) return "";
  const url = new URL(input, base);
  if (field !== undefined) Reflect.set(url, field, value);
  return JSON.stringify(Object.fromEntries(urlFields.map((name) => [name, url[name as "href"]])));
}

function hash(algorithm: string, data: Uint8Array, key?: Uint8Array): string {
  const { createHash, createHmac } = builtin("crypto");
  return (key === undefined ? createHash(algorithm) : createHmac(algorithm, key)).update(data).digest("hex");
}

function isHeapNearlyFull(): boolean {
  const { used_heap_size: used, heap_size_limit: limit } = builtin("v8").getHeapStatistics();
  return used > 0.6 * limit;
}

type Converter = (this: Uint8Array, ...parameters: unknown[]) => never;
const converters = { Slice: new Map<Codec, Converter>(), Write: new Map<Codec, Converter>() };

/** The native method of `Buffer`, such as `utf8Slice`, which accepts any `Uint8Array`. */
function converter(encoding: Codec, direction: "Slice" | "Write"): Converter {
  const known = converters[direction];
  if (!known.has(encoding)) known.set(encoding, Reflect.get(Buffer.prototype, encoding + direction));
  return known.get(encoding) as Converter;
}

const pure = {
  decode: (bytes, encoding, start, end) => converter(encoding, "Slice").call(bytes, start, end),
  encode: (bytes, encoding, text, offset, length) => converter(encoding, "Write").call(bytes, text, offset, length),
  byteLength: (text, encoding) => Buffer.byteLength(text, encoding),
  parseUrl,
  hash,
  isHeapNearlyFull,
  pbkdf2: (...parameters) =>
    builtin("crypto")
      .pbkdf2Sync(...parameters)
      .toString("hex"),
  scrypt: (password, salt, length, options) =>
    builtin("crypto").scryptSync(password, salt, length, JSON.parse(options)).toString("hex"),
  parseArgs: (config) => JSON.stringify(builtin("util").parseArgs({ args: [], ...JSON.parse(config) })),
  parseEnv: (text) => JSON.stringify(builtin("util").parseEnv(text)),
  domainToUnicode: (domain) => builtin("url").domainToUnicode(domain),
  querystring: (method, parameters) =>
    JSON.stringify(Reflect.apply(builtin("querystring")[method], undefined, JSON.parse(parameters))),
  isIP: (text) => builtin("net").isIP(text),
  callNative(target, method, parameters) {
    const owner = (typeof target === "string" ? builtin(target) : target) as object;
    const member: unknown = Reflect.get(owner, method);
    if (typeof member !== "function") return member;
    return /^[A-Z]/.test(method) ? Reflect.construct(member, parameters) : Reflect.apply(member, owner, parameters);
  },
} satisfies Partial<Computations>;

/** `files` are the real paths of the files and folders that the disk starts with, besides sources and packages. */
export function computationsFor(sources: Sources, files?: readonly string[]): Computations {
  const modules = new OnDemandModules(sources);
  const base = new BaseFiles(sources.layout, files);
  return {
    ...pure,
    sourcePosition: (line, column, script) => sources.position(line, column, script),
    sourcePath: (line, script) => sources.pathAt(line, script),
    resolveModule: (specifier, from, isImport) => modules.resolve(specifier, from, isImport),
    moduleScript: (path) => modules.script(path),
    baseKind: (path) => base.kindOf(path),
    baseNames: (folder) => JSON.stringify(base.list(folder)),
    baseBytes: (path) => base.read(path),
  };
}
