/**
 * Reads a test's request templates, `test.operations` and `test.leader`, and what their replies mean. A template is a
 * request with placeholders, as in `read: "GET http://{node}:8080/kv/{key}"`. `f` is the name of an operation.
 */
import type { Reader } from "../reading/reader.ts";
import { parseTemplate, placeholdersIn, type Placeholder, type StoreRequest } from "./request-template.ts";
import type { TestCommands } from "./test-commands.ts";

/** Each item is an HTTP status or an exit code, or else a text that the reply contains. */
export interface ReplyKinds {
  readonly ok?: readonly string[];
  readonly refused?: readonly string[];
  readonly missing?: readonly string[];
  readonly mismatch?: readonly string[];
}

interface TemplateFields extends ReplyKinds {
  readonly request?: string;
  readonly headers?: { readonly [name: string]: string };
  /** A path in a JSON reply, or a text around `{value}`. */
  readonly value?: string;
}

export interface RequestsFile {
  readonly operations?: { readonly [f: string]: string | TemplateFields | undefined };
  readonly leader?: TemplateFields;
  readonly refused?: readonly string[];
}

export interface RequestTemplate extends ReplyKinds, Pick<TemplateFields, "value"> {
  readonly request: StoreRequest;
}

export interface RequestTemplates {
  /** By operation, and for `leader`. */
  readonly templates: { readonly [f: string]: RequestTemplate };
  /** Where the templates that are commands run, if there are any. */
  readonly commands?: TestCommands;
}

/** The name of the empty module that stands for a test of templates. */
export const REQUESTS_MODULE = "(requests)";
export const LEADER = "leader";
/**
 * The error of a `cas` that expected a missing key. A template sends that as the text `null`, which no store takes
 * for a missing key, so the mismatch says nothing about the store.
 */
export const NOTHING_TO_COMPARE = "it expected no value";

/** The placeholders that each template must contain. It may contain no other of `OF_OPERATION`. */
const NEEDED: { readonly [f: string]: readonly Placeholder[] } = {
  read: ["key"],
  write: ["key", "value"],
  cas: ["key", "expected", "value"],
  [LEADER]: [],
};
const OF_OPERATION: readonly Placeholder[] = ["key", "value", "expected"];

export const hasTemplates = (test: string | RequestsFile | undefined): boolean =>
  typeof test === "object" && test.operations !== undefined;

function problemWith(f: string, { request, ok, mismatch }: RequestTemplate): string | undefined {
  const used = placeholdersIn(request);
  const needed = NEEDED[f] ?? [];
  const lacking = needed.find((name) => !used.includes(name));
  const extra = used.find((name) => OF_OPERATION.includes(name) && !needed.includes(name));
  if (lacking !== undefined) return `\`${f}\` must contain \`{${lacking}}\``;
  if (extra !== undefined) return `\`${f}\` has no \`{${extra}}\` to send`;
  if (!used.includes("node") && !used.includes("index")) {
    return `\`${f}\` must contain \`{node}\`, so that the client can choose the instance`;
  }
  if (f === "cas" && mismatch === undefined) return "`cas` needs `mismatch`: the reply if the key has another value";
  return f === LEADER && ok === undefined ? "`leader` needs `ok`: a text that only the leader replies" : undefined;
}

/** Undefined after an error. `shared` is `test.refused`, which applies to every template. */
function readTemplate(f: string, given: string | TemplateFields, shared: readonly string[], reader: Reader) {
  const path = f === LEADER ? "test.leader" : `test.operations.${f}`;
  const { request: text, headers, ...fields }: TemplateFields = typeof given === "string" ? { request: given } : given;
  if (text === undefined) return undefined;
  const spot = reader.spotOf(`${path}.request`, path);
  const request = parseTemplate(text, headers);
  if ("message" in request) return reader.report(spot, request.message, request.hint);
  const template = { ...fields, request, refused: [...shared, ...(fields.refused ?? [])] };
  const { ok = [], refused, missing = [], mismatch = [] } = template;
  const isBlank = [...ok, ...refused, ...missing, ...mismatch].some((reply) => String(reply).trim() === "");
  const problem = isBlank ? "an empty text would match every reply" : problemWith(f, template);
  return problem === undefined ? template : reader.report(spot, problem);
}

export function readTemplates(test: RequestsFile, reader: Reader): RequestTemplates["templates"] {
  const entries = Object.entries({ ...test.operations, [LEADER]: test.leader }).flatMap(([f, given]) => {
    const template = given === undefined ? undefined : readTemplate(f, given, test.refused ?? [], reader);
    return template === undefined ? [] : [[f, template] as const];
  });
  return Object.fromEntries(entries);
}
