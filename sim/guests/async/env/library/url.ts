/**
 * `URL`, `URLSearchParams` and `node:url`. The host's parser does the parsing, and a `URL` only holds its result.
 *
 * Not modelled: object URLs (refused), Windows paths, the options of `url.format`, and iterators that see later
 * changes.
 */
import { codedError } from "../errors.ts";
import { host, withRefused } from "../host.ts";

type Pair = [name: string, value: string];

/**
 * `application/x-www-form-urlencoded` escapes five more characters than `encodeURIComponent`, and writes + for a
 * space.
 */
const encode = (text: string): string =>
  encodeURIComponent(text)
    .replace(/[!'()~]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`)
    .replaceAll("%20", "+");

const decode = (text: string): string =>
  text
    .replaceAll("+", " ")
    .replace(/(%[\da-f]{2})+/gi, (run) => Buffer.from(run.replaceAll("%", ""), "hex").toString());

const pairsOf = (query: string): Pair[] =>
  (query.replace(/^\?/, "").match(/[^&]+/g) ?? []).map((pair) => {
    const [name = "", ...value] = pair.split("=");
    return [decode(name), decode(value.join("="))];
  });

/**
 * Ties a `URLSearchParams` to its URL: it loads the pairs from `query`, and calls `onChange` with the new query after
 * each change. It is assigned inside the class, which alone can reach the private fields.
 */
let attachToUrl: (parameters: URLSearchParams, query: string, onChange: (query: string) => void) => void;

export class URLSearchParams {
  #pairs: Pair[];
  #onChange: ((query: string) => void) | undefined;

  static {
    attachToUrl = (parameters, query, onChange) => {
      parameters.#pairs = pairsOf(query);
      parameters.#onChange = onChange;
    };
  }

  constructor(init: any = "") {
    if (typeof init !== "object" || init === null) {
      this.#pairs = pairsOf(String(init ?? ""));
      return;
    }
    const pairs = Symbol.iterator in init ? init : Object.entries(init);
    this.#pairs = [...pairs].map(([name, value]) => [`${name}`, `${value}`]);
  }

  #change(pairs: Pair[]): void {
    this.#pairs = pairs;
    this.#onChange?.(this.toString());
  }

  get size(): number {
    return this.#pairs.length;
  }

  get(name: string): string | null {
    return this.getAll(name)[0] ?? null;
  }

  getAll(name: string): string[] {
    return this.#pairs.flatMap(([key, value]) => (key === `${name}` ? [value] : []));
  }

  has(name: string, value?: string): boolean {
    return this.getAll(name).some((found) => value === undefined || found === `${value}`);
  }

  append(name: string, value: string): void {
    this.#change([...this.#pairs, [`${name}`, `${value}`]]);
  }

  /** Changes the first pair of that name, and removes the others. */
  set(name: string, value: string): void {
    const first = this.#pairs.find(([key]) => key === `${name}`);
    if (first === undefined) return this.append(name, value);
    first[1] = `${value}`;
    this.#change(this.#pairs.filter((pair) => pair === first || pair[0] !== first[0]));
  }

  delete(name: string, value?: string): void {
    const matches = (pair: Pair): boolean => pair[0] === `${name}` && (value === undefined || pair[1] === `${value}`);
    this.#change(this.#pairs.filter((pair) => !matches(pair)));
  }

  sort(): void {
    this.#change(this.#pairs.sort(([a], [b]) => Number(a > b) - Number(a < b)));
  }

  forEach(visit: (value: string, name: string, parameters: this) => void, self?: unknown): void {
    for (const [name, value] of this.#pairs) visit.call(self, value, name, this);
  }

  keys(): Iterator<string> {
    return this.#pairs.map(([name]) => name).values();
  }

  values(): Iterator<string> {
    return this.#pairs.map(([, value]) => value).values();
  }

  entries(): Iterator<Pair> {
    return this.#pairs.map((pair): Pair => [...pair]).values();
  }

  [Symbol.iterator](): Iterator<Pair> {
    return this.entries();
  }

  toString(): string {
    return this.#pairs.map((pair) => pair.map(encode).join("=")).join("&");
  }

  get [Symbol.toStringTag](): string {
    return "URLSearchParams";
  }
}

const fields = "href origin protocol username password host hostname port pathname search hash".split(" ");

type Parts = { readonly [field: string]: string };

/** Parsing is a pure function, so this cache can outlast a boot. */
const parseCache = new Map<unknown, Parts>();

/** Splits a URL into its parts. With `field` and `value`, it returns the parts after `url[field] = value`. */
function parse(input: unknown, base?: unknown, field?: string, value?: string): Parts {
  const isCacheable = typeof input === "string" && base === undefined && field === undefined;
  if (!isCacheable) return parseInHost(input, base, field, value);

  if (parseCache.size > 1000) parseCache.clear();
  if (!parseCache.has(input)) parseCache.set(input, parseInHost(input));
  return parseCache.get(input) as Parts;
}

function parseInHost(input: unknown, base?: unknown, field?: string, value?: string): Parts {
  const json = host.parseUrl(String(input), base === undefined ? undefined : String(base), field, value);
  if (json === "") {
    throw Object.assign(codedError("ERR_INVALID_URL", "Invalid URL", TypeError), { input: String(input) });
  }
  return JSON.parse(json);
}

export class URL {
  declare href: string;
  declare search: string;
  declare origin: string;
  declare protocol: string;
  declare host: string;
  declare hostname: string;
  declare port: string;
  declare pathname: string;
  #parts: Parts;
  #parameters: URLSearchParams | undefined;

  static {
    for (const field of fields) {
      Object.defineProperty(this.prototype, field, {
        enumerable: true,
        get(this: URL) {
          return this.#parts[field];
        },
        set(this: URL, value: unknown) {
          this.#parts = parse(this.href, undefined, field, String(value));
          if (this.#parameters !== undefined) this.#link(this.#parameters);
        },
      });
    }
  }

  constructor(input: unknown, base?: unknown) {
    this.#parts = parse(input, base);
  }

  static canParse(input: unknown, base?: unknown): boolean {
    if (base === undefined && parseCache.has(input)) return true;
    return host.parseUrl(String(input), base === undefined ? undefined : String(base)) !== "";
  }

  static parse(input: unknown, base?: unknown): URL | null {
    return URL.canParse(input, base) ? new URL(input, base) : null;
  }

  /** Loads the parameters from this URL's query, and makes their changes update the URL. */
  #link(parameters: URLSearchParams): URLSearchParams {
    attachToUrl(parameters, this.search, (query) => (this.#parts = parse(this.href, undefined, "search", query)));
    return parameters;
  }

  get searchParams(): URLSearchParams {
    this.#parameters ??= this.#link(new URLSearchParams());
    return this.#parameters;
  }

  toString(): string {
    return this.href;
  }

  toJSON(): string {
    return this.href;
  }

  get [Symbol.toStringTag](): string {
    return "URL";
  }
}

withRefused(URL, "URL", "createObjectURL revokeObjectURL");

export const fileURLToPath = (file: unknown): string => decodeURIComponent(parse(file)["pathname"] as string);

export function urlToHttpOptions(address: unknown): object {
  const { protocol, hostname, port, pathname, search, hash, href, username, password } = parse(address);
  const auth = username || password ? { auth: decodeURIComponent(`${username}:${password}`) } : {};
  const location = { protocol, hostname: hostname?.replace(/^\[|\]$/g, ""), hash, search, pathname };
  return { ...location, path: `${pathname}${search}`, href, ...(port !== "" && { port: Number(port) }), ...auth };
}

/** The npm package `url`, which has Node.js's legacy API. */
const legacyUrlPackage = (): any => require("url/");

export const url = {
  URL,
  URLSearchParams,
  fileURLToPath,
  urlToHttpOptions,
  pathToFileURL: (path: string) => new URL(encodeURI(path).replace(/[?#]/g, encodeURIComponent), "file:///app/"),
  parse: (...parameters: unknown[]) => legacyUrlPackage().parse(...parameters),
  resolve: (from: string, to: string) => legacyUrlPackage().resolve(from, to),
  format: (address: unknown) => (address instanceof URL ? address.href : legacyUrlPackage().format(address)),
  get Url() {
    return legacyUrlPackage().Url;
  },
  domainToASCII: (domain: string) => (URL.canParse(`http://${domain}`) ? parse(`http://${domain}`)["hostname"] : ""),
  domainToUnicode: (domain: string) => host.domainToUnicode(domain),
  resolveObject: (from: string, to: string) => legacyUrlPackage().resolveObject(from, to),
};
