/**
 * Parses one request template, and fills in its placeholders. A scenario's `test.operations` uses templates to say how
 * a client reads and writes a real store. A template has one of three forms:
 *
 * - HTTP: `PUT http://{node}:8080/kv/{key} {value}`
 * - a line over TCP: `tcp://{node}:7000 GET {key}`
 * - anything else, which is a command: `kvctl --host {node} get {key}`
 */
import { mapValues } from "../../data/records.ts";
import { closest } from "../reading/diagnostics.ts";
import { isPort } from "./ports.ts";

export const PLACEHOLDERS = ["node", "index", "port", "key", "value", "expected", "id"] as const;
export type Placeholder = (typeof PLACEHOLDERS)[number];
export type Placeholders = { readonly [name in Placeholder]?: string | undefined };
type Headers = { readonly [name: string]: string };

export type NetworkRequest =
  | {
      readonly type: "http";
      readonly method: string;
      readonly url: string;
      readonly headers: Headers;
      readonly body?: string;
    }
  | { readonly type: "tcp"; readonly address: string; readonly line: string };

export type StoreRequest = NetworkRequest | { readonly type: "command"; readonly command: string };

export interface TemplateProblem {
  readonly message: string;
  readonly hint?: string;
}

const METHOD = /^(GET|PUT|POST|PATCH|DELETE)$/i;
const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/;
const PLACEHOLDER = new RegExp(`\\{(${PLACEHOLDERS.join("|")})\\}`, "g");
const EXAMPLES = "for example `GET http://{node}:8080/kv/{key}` or `tcp://{node}:7000 GET {key}`";
/** Dummy values, with which a template's address and body can be examined. */
const SAMPLES: Placeholders = { node: "n", index: "1", port: "1", key: "k", value: "1", expected: "1", id: "1" };

/** Replaces each placeholder that has a value. Braces around anything else, as in JSON, stay as they are. */
export const fillIn = (text: string, values: Placeholders, escape = (value: string) => value): string =>
  text.replace(PLACEHOLDER, (whole, name: Placeholder) => (values[name] === undefined ? whole : escape(values[name])));

/** The parts of a request that may contain placeholders. */
function textsOf(request: StoreRequest): string[] {
  if (request.type === "http") return [request.url, request.body ?? "", ...Object.values(request.headers)];
  return request.type === "tcp" ? [request.address, request.line] : [request.command];
}

export const placeholdersIn = (request: StoreRequest): Placeholder[] =>
  PLACEHOLDERS.filter((name) => textsOf(request).some((text) => text.includes(`{${name}}`)));

/** Fills in every part of a request. Values in a URL are percent-encoded. */
export function filledRequest(request: StoreRequest, values: Placeholders): StoreRequest {
  const fill = (text: string): string => fillIn(text, values);
  if (request.type === "command") return { ...request, command: fill(request.command) };
  if (request.type === "tcp") return { ...request, address: fill(request.address), line: fill(request.line) };

  const headers = mapValues(request.headers, (value) => fill(value));
  const url = fillIn(request.url, values, encodeURIComponent);
  return { ...request, url, headers, ...(request.body !== undefined && { body: fill(request.body) }) };
}

/**
 * Finds a misspelt placeholder, such as `{vlaue}` or `${key}`. Other names in braces are allowed, because a shell
 * (`${HOME}`), `awk` and `curl -w` (`%{http_code}`) use braces too.
 */
export function problemWithPlaceholders(text: string): TemplateProblem | undefined {
  for (const [whole, prefix, name = ""] of text.matchAll(/([$%]?)\{(\w+)\}/g)) {
    const isKnown = PLACEHOLDERS.some((placeholder) => placeholder === name);
    if (isKnown && prefix === "$") return { message: `write \`{${name}}\`, without \`$\`` };
    const suggestion = isKnown || prefix !== "" ? undefined : closest(name, PLACEHOLDERS);
    if (suggestion !== undefined) {
      return { message: `there is no placeholder \`${whole}\`; did you mean \`{${suggestion}}\`?` };
    }
  }
  return undefined;
}

/** Guesses the content type: JSON if the body starts like JSON, a form if it looks like `a=b`, and otherwise text. */
function contentTypeOf(body: string): string {
  if (/^\s*[{["]/.test(fillIn(body, SAMPLES))) return "application/json";
  return /^[\w{}]+=\S*$/.test(body) ? "application/x-www-form-urlencoded" : "text/plain";
}

function parseHttp(method: string, url: string, body: string, given: Headers): StoreRequest | TemplateProblem {
  if (/^https:\/\//i.test(url)) {
    const data = body === "" ? "" : ` -d '${body.replaceAll("'", "'\\''")}'`;
    const missing = method === "GET" ? ', as the `request` of a read with `missing: "error: 404"`' : "";
    const hint = `write it as a command, such as \`curl -k -fsSL -X ${method} '${url}'${data}\`${missing}`;
    return { message: "the built-in client does not support https://", hint };
  }

  if (!/^http:\/\//i.test(url) || !URL.canParse(fillIn(url, SAMPLES))) {
    return { message: `\`${method}\` must be followed by a URL that starts with http://`, hint: EXAMPLES };
  }
  if (method === "GET" && body !== "") {
    return { message: "a GET cannot have a body", hint: "if the server needs one, use `curl` as a command" };
  }

  // A header's value may have only tabs and printable ASCII.
  const invalidHeader = Object.entries(given).find(
    ([name, value]) => !HEADER_NAME.test(name) || /[^\t -~]/.test(value),
  );
  if (invalidHeader !== undefined) {
    return { message: `${JSON.stringify(invalidHeader.join(": "))} is not a valid header` };
  }

  const headers = Object.fromEntries(Object.entries(given).map(([name, value]) => [name.toLowerCase(), value]));
  if (body === "") return { type: "http", method, url, headers };
  return { type: "http", method, url, headers: { "content-type": contentTypeOf(body), ...headers }, body };
}

function parseTcp(address: string, line: string): StoreRequest | TemplateProblem {
  const port = /^[\w.-]+:(\d+)$/.exec(fillIn(address, SAMPLES))?.[1];
  if (!isPort(Number(port))) return { message: "`tcp://` must be followed by a host and a port", hint: EXAMPLES };
  if (line.trim() === "") return { message: "the line to send is missing after the address", hint: EXAMPLES };
  return { type: "tcp", address, line: line.endsWith("\n") ? line : `${line}\n` };
}

function splitWord(text: string): [word: string, rest: string] {
  const [start = "", word = ""] = /^\s*(\S*)\s*/.exec(text) ?? [];
  return [word, text.slice(start.length)];
}

/** A text that starts with neither an HTTP method nor `tcp://` is a command. */
export function parseTemplate(text: string, headers: Headers = {}): StoreRequest | TemplateProblem {
  const [first, rest] = splitWord(text);
  if (first === "") return { message: "the request is empty", hint: EXAMPLES };
  if (text.includes("\0")) return { message: "the request contains a zero byte" };
  const problem = problemWithPlaceholders([text, ...Object.values(headers)].join("\n"));
  if (problem !== undefined) return problem;

  const [url, body] = splitWord(rest);
  // In lower case, `get` and `put` may be programs, so they count as methods only before a URL.
  const isHttp = METHOD.test(first) && (first === first.toUpperCase() || /^https?:/i.test(url));
  if (isHttp) return parseHttp(first.toUpperCase(), url, body.trimEnd(), headers);

  if (Object.keys(headers).length > 0) return { message: "only an HTTP request has `headers`", hint: EXAMPLES };
  if (/^tcp:\/\//i.test(first)) return parseTcp(first.slice("tcp://".length), rest);
  // `redis://…`, `{node}:7000 …` and `SET …` are attempts at a network request, and no command starts like that.
  if (/^(\w+:\/\/|\{node\}|SET$)/.test(first)) {
    return { message: "a request starts with an HTTP method or `tcp://`, or is a command", hint: EXAMPLES };
  }
  return { type: "command", command: text.trim() };
}
