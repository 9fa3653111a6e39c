/**
 * Decides what a store's reply means. A template is the scenario's description of a request, such as `read` or `write`.
 * Its lists `ok`, `refused`, `mismatch` and `missing` declare what replies mean. An outcome is certain only if the
 * template declares it, or the protocol does, as with a 2xx status. Any other is unknown, which can hide a bug but
 * never invents one.
 */
import type { StoreReply, TestOutcome } from "../../../guests/async/service-bridge.ts";
import type { Value } from "../../../protocol.ts";
import { LEADER, type RequestTemplate } from "../../../scenario/services/requests.ts";
import { shorten } from "../../../text/shorten.ts";

/** The refusal of a compare-and-set whose comparison failed. */
export const MISMATCH = "mismatch";
/** What the client writes and reads before the workload, to see whether the cluster serves. */
export const PROBE_VALUE = 999_999;
const MAX_QUOTED = 160;
const MAX_DEPTH = 4;
const NUMBER = /^-?\d+(\.\d+)?$/;
/** Text such as `"ok":false`, `error` or `not leader`. Many stores report a failure with status 200 or exit code 0. */
const FAILURE =
  /"(ok|success)":false|"err(or)?":(?!null|false|0\b|""|"ok")|\b(err(or)?|fail(ed|ure)?)\b(?!":)|\bnot[ _]?(the )?leader/i;
/**
 * For a read that printed only to stderr. Listing a recurring warning under `missing` would turn every read into
 * null.
 */
const ADVICE_ON_STDERR =
  "that is standard error. If the command exits with 0 only when it succeeds, add `2>/dev/null` to it";

export const unknownOutcome = (message: string): TestOutcome => ({ error: { kind: "other", message, stack: "" } });

/** `HTTP 503 “no leader”` */
export function quoted({ status, text }: StoreReply, { request }: RequestTemplate): string {
  const start = status === undefined ? "" : `${request.type === "http" ? "HTTP" : "exit code"} ${status} `;
  return `${start}“${shorten(text.trim().replace(/[\s\p{Cc}]+/gu, " "), MAX_QUOTED)}”`;
}

/** The history and the timeline have only the quoted reply, and the list of errors has the whole message. */
const unknownReply = (reply: string, message: string): TestOutcome => ({
  error: { kind: "other", message, quoted: reply, stack: "" },
});

/** JSON libraries differ in the spaces around a colon. */
const compact = (text: string): string => text.replace(/"\s*:\s*/g, '":');
const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/**
 * Whether the reply matches one of a template's items. A number matches the status, if the reply has one; a line over
 * TCP does not. Any other item matches entire words, so `OK` does not match `NOT_OK`.
 */
function isDeclared(items: readonly string[] | undefined, { status, text }: StoreReply): boolean {
  return (items ?? []).some((item) => {
    if (status !== undefined && /^\d+$/.test(item)) return Number(item) === status;
    // Word boundaries are added only at the ends that are word characters.
    const words = escaped(compact(item)).replace(/^(?=\w)|(?<=\w)$/g, "\\b");
    return new RegExp(words).test(compact(text));
  });
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** A command may log before it prints its result, and some protocols send a length first. */
const lastLineOf = (text: string): string => text.trim().split("\n").at(-1)!.trim();

/**
 * The part of a reply that the template's `value` selects, or undefined. `value` is either a pattern such as
 * `result={value}`, or a JSON path such as `data.value`.
 */
function selectedValue(text: string, { value, request }: RequestTemplate): unknown {
  const main = request.type === "http" ? text.trim() : lastLineOf(text);
  if (value === undefined) return parseJson(main) ?? main;
  if (value.includes("{value}")) {
    const [before = "", after = ""] = value.split("{value}").map(compact).map(escaped);
    const capture = after === "" ? "\\S*" : ".*?";
    return new RegExp(`${before}(${capture})${after}`).exec(compact(text))?.[1];
  }

  const field = (parent: unknown, name: string): unknown => {
    if (typeof parent !== "object" || parent === null) return undefined;
    return Object.hasOwn(parent, name) ? Reflect.get(parent, name) : undefined;
  };
  return value.split(".").reduce(field, parseJson(text) ?? parseJson(main));
}

/** The keys that lead to the first leaf of `json` that `isWanted` accepts. */
function pathTo(json: unknown, isWanted: (text: string) => boolean, depth = 0): string[] | undefined {
  if (typeof json !== "object" || json === null) return isWanted(String(json)) ? [] : undefined;
  if (depth >= MAX_DEPTH) return undefined;
  for (const [name, inner] of Object.entries(json)) {
    const rest = pathTo(inner, isWanted, depth + 1);
    if (rest !== undefined) return [name, ...rest];
  }
  return undefined;
}

/** Suggests a `value` for the template, by looking for a written value in a reply that could not be read. */
function adviceOn(text: string, written: ReadonlyMap<string, Value>): string {
  const jsonPath = pathTo(parseJson(text) ?? parseJson(lastLineOf(text)), (leaf) => written.has(leaf));
  if (jsonPath?.[0] !== undefined) return `give \`read\` the key \`value: ${jsonPath.join(".")}\``;

  const found = [...text.matchAll(/\d+/g)].findLast(([digits]) => written.has(digits));
  if (found === undefined) return "if it means that the key has no value, list it under `missing` of `read`";

  // The pattern must not contain the key, which differs from one read to the next.
  const preceding = text.slice(Math.max(0, found.index - 20), found.index);
  // Keep only what follows the last digit, line break or "probe", which is the key of the probes.
  const before = /[^\d\n]*$/.exec(preceding)?.[0].replace(/^.*probe/, "");
  const after = /^\S?/.exec(text.slice(found.index + found[0].length))?.[0];
  return `give \`read\` the key \`value: ${JSON.stringify(`${before}{value}${after}`)}\``;
}

/** The text of the value in some output: empty if it has none, and `?` if it is no plain value. */
function valueText(output: string, template: RequestTemplate): string {
  const part = output.trim() === "" ? null : selectedValue(output, template);
  if (part === null) return "";
  return typeof part === "string" || typeof part === "number" ? String(part).trim() : "?";
}

/** Some clients log their result. Anything else on standard error is a diagnostic, and leaves the reply empty. */
function valueTextInStderr(stderr: string, template: RequestTemplate, written: ReadonlyMap<string, Value>): string {
  const candidates = [stderr, ...stderr.split("\n").reverse()].map((output) => valueText(output, template));
  const value = candidates.find((text) => written.has(text));
  if (value !== undefined) return value;

  // If stderr has the probe's value, the client logs its result, and the template's `value` fails to select it.
  const mentionsProbe = new RegExp(`(?<![\\d.])${PROBE_VALUE}(?!\\d)`).test(stderr);
  return mentionsProbe ? "?" : "";
}

/** Reads the value in a successful reply. Text that is neither a value nor empty gives an unknown outcome. */
function outcomeOfRead(reply: StoreReply, template: RequestTemplate, written: ReadonlyMap<string, Value>): TestOutcome {
  const hasOnlyStderr = reply.stdout?.trim() === "";
  const output = hasOnlyStderr ? reply.text : (reply.stdout ?? reply.text);
  const text = hasOnlyStderr ? valueTextInStderr(output, template, written) : valueText(output, template);

  if (written.has(text)) return { result: written.get(text) as Value };
  if (NUMBER.test(text)) return { result: Number(text) };
  const isEmpty = text === "" || text === "null";
  if (isEmpty && !FAILURE.test(compact(reply.text))) return { result: null };

  const advice = hasOnlyStderr && text === "" ? ADVICE_ON_STDERR : adviceOn(output, written);
  const quote = quoted(reply, template);
  return { ...unknownReply(quote, `the reply to a read cannot be read: ${quote}; ${advice}`), isUnreadable: true };
}

/** Without `ok` in the template, a TCP reply must start with OK, and any other must not look like a failure. */
function isAcknowledged(reply: StoreReply, { ok, request }: RequestTemplate): boolean {
  if (ok !== undefined) return isDeclared(ok, reply);
  return request.type === "tcp" ? /^\+?OK\b/i.test(lastLineOf(reply.text)) : !FAILURE.test(compact(reply.text));
}

/**
 * The outcome of the operation `f`: `{}` for an acknowledged write, a `result`, a `refusal`, or an `error` if it is
 * unknown. `written` has each value that the run has sent, by its text.
 */
export function outcomeOfReply(
  f: string,
  reply: StoreReply,
  template: RequestTemplate,
  written: ReadonlyMap<string, Value>,
): TestOutcome {
  const { status } = reply;
  const isHttp = template.request.type === "http";
  const isSuccess = status === undefined || (isHttp ? status >= 200 && status < 300 : status === 0);

  // The `leader` request asks an instance whether it leads. Any reply that is not listed under `ok` means no.
  if (f === LEADER) return isDeclared(template.ok, reply) ? {} : { refusal: quoted(reply, template) };
  if (isDeclared(template.refused, reply)) return { refusal: quoted(reply, template) };
  if (isDeclared(template.mismatch, reply)) return { refusal: MISMATCH };
  if (f === "read") {
    const isMissing = isDeclared(template.missing, reply) || (isHttp && status === 404);
    if (isMissing) return { result: null };
    if (isSuccess) return outcomeOfRead(reply, template, written);
  } else if (isSuccess && isAcknowledged(reply, template)) return {};

  let keys = "`refused`";
  if (f === "read") keys += " or `missing`";
  else if (isSuccess) keys += " or `ok`";
  const quote = quoted(reply, template);
  return unknownReply(quote, `the reply to a ${f} was ${quote}, which is not listed under ${keys}`);
}
