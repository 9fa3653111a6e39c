/** A scenario's YAML as a tree whose every node knows the place in the text that it came from. */
import type { Alias, Node, ParsedNode, YAMLError } from "yaml";
import { Document, isAlias, isNode, parseDocument } from "yaml";
import { SettingsRecord } from "../../configuration/findings.ts";
import { aliasesOf, MergeError } from "../../configuration/yaml-references.ts";
import { compactJsonTree, treeOfData } from "./compact-json.ts";
import { messageAbout, type Diagnostic, type Message } from "./diagnostics.ts";
import { InputError } from "./diagnostics.ts";
import { expandMergeKeys } from "./merge-keys.ts";
import { overnestedKey } from "./nested-keys.ts";
import { slipsOrElse } from "./slips.ts";
import { openBefore } from "./unclosed.ts";
import { expandShortForms } from "./short-forms.ts";
import { withoutSecrets } from "./secrets.ts";
import { bracketDeeperThan } from "./brackets.ts";
import { bisect } from "../../data/bisect.ts";

/** A text that nodes came from: the file, or an override, whose value begins at an offset. */
export class Source {
  readonly file: string;
  readonly text: string;
  readonly offset: number;
  /** Where each line begins; found when the first mistake asks. */
  #lineStarts: readonly number[] | undefined;

  constructor(file: string, text: string, offset = 0) {
    this.file = file;
    this.text = text;
    this.offset = offset;
  }

  /** A mistake from one position up to, and without, another, counted from the offset. */
  diagnostic(from: number, end: number, message: Message, hint?: string): Diagnostic {
    const at = Math.max(0, Math.min(from + this.offset, this.text.length));
    const to = end + this.offset;
    const line = this.lineAt(at);
    const lineStart = this.#lineStarts![line - 1]!;
    const newline = this.text.indexOf("\n", at);
    const lineEnd = newline < 0 ? this.text.length : newline;
    const excerpt = withoutSecrets(this.text.slice(lineStart, lineEnd).replace(/\r$/, ""));
    // A mistake that spans lines is underlined to the end of its first.
    const length = Math.max(1, Math.min(to, lineStart + excerpt.length) - at);
    const said = messageAbout(this.text.slice(at, at + length), message);
    return { file: this.file, line, column: at - lineStart + 1, ...said, excerpt, length, ...(hint === undefined ? {} : { hint }) };
  }

  /** The line of a position, from 1. */
  lineAt(position: number): number {
    const starts = (this.#lineStarts ??= lineStartsOf(this.text));
    return bisect(1, starts.length, (line) => starts[line]! <= position);
  }
}

/** From 0, with that of the first line. */
function lineStartsOf(text: string): number[] {
  const starts = [0];
  for (let at = text.indexOf("\n"); at !== -1; at = text.indexOf("\n", at + 1)) starts.push(at + 1);
  return starts;
}

/** A file whose aliases multiply would otherwise be read for ever. */
export const MOST_VALUES = 20_000;

export function tooMany(source: Source): Diagnostic {
  return source.diagnostic(0, 1, `this scenario exceeds the limit of ${MOST_VALUES} values`);
}

/** Deeper than any scenario; beyond it, parsers and readers would run out of stack. */
const DEEPEST = 100;

/** The tree of one document, and which text each part of it came from. */
export class ScenarioDocument {
  readonly yaml: Document.Parsed;
  readonly source: Source;
  /** For the roots of what overrides put in; everything below them is theirs. */
  readonly #origins = new Map<unknown, Source>();
  /** Looked up once: the parser's own way walks the whole document for each. */
  readonly #aliases: Map<Alias, Node | undefined>;
  /** About the tables that were read into the document. */
  readonly warnings = new Set<string>();
  /** About the configuration files that were read into the document. */
  readonly settings = new SettingsRecord();
  isOverridden = false;
  /** The key of `options` that a whole path means, if it is a real system's property such as `min.insync.replicas`. */
  propertyAt: (path: string) => string | undefined = () => undefined;

  /**
   * Throws an InputError where the text is no YAML or not one document. An object is not parsed. Its JSON is the text
   * that errors quote, and that a trace stores.
   */
  constructor(input: string | object, file: string) {
    const isText = typeof input === "string";
    this.source = new Source(file, isText ? input : JSON.stringify(input));
    this.yaml = isText ? parse(this.source) : documentOf(treeOfData(input));
    this.#aliases = aliasesOf(this.yaml.contents);
    expandShortForms(this);
  }

  get root(): Node | null {
    return this.yaml.contents;
  }

  /** The text after overrides. */
  get text(): string {
    return this.isOverridden ? this.yaml.toString({ lineWidth: 0 }) : this.source.text;
  }

  /** Says that a node, with all below it, came from an override. */
  setOrigin(node: unknown, source: Source): void {
    this.#origins.set(node, source);
    this.isOverridden = true;
  }

  originOf(node: unknown): Source | undefined {
    return this.#origins.get(node);
  }

  /** What an alias stands for; any other node is itself. An alias of nothing is a syntax error, found before. */
  resolve(node: unknown): Node | null {
    if (isAlias(node)) return this.#aliases.get(node) ?? (node.resolve(this.yaml) as Node | undefined) ?? null;
    return isNode(node) ? node : null;
  }
}

const YAML_OPTIONS = { version: "1.2", uniqueKeys: false, prettyErrors: false, strict: true, resolveKnownTags: false } as const;

const documentOf = (contents: ParsedNode): Document.Parsed =>
  Object.assign(new Document(undefined, YAML_OPTIONS), { contents, range: contents.range }) as Document.Parsed;

/** The text from the offset on, as YAML. Throws an InputError. */
export function parse(source: Source): Document.Parsed {
  const text = source.text.slice(source.offset);
  refuseSize(source, text);
  refuseDepth(source, text);
  const contents = compactJsonTree(text);
  if (contents !== undefined) return documentOf(contents);
  let document: Document.Parsed;
  try {
    document = parseDocument(text, YAML_OPTIONS) as Document.Parsed;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw tooDeep(source, 0);
  }
  const problems = [...document.errors, ...document.warnings];
  const aliases = problems.length > 0 ? [] : [...aliasesOf(document.contents)].filter(([, target]) => target === undefined);
  const mistakes = onePerLine(source, text, problems);
  for (const [{ range, source: name }] of aliases) {
    mistakes.push(source.diagnostic(range?.[0] ?? 0, range?.[1] ?? 1, `the YAML anchor \`&${name}\` is not defined before this alias`));
  }
  if (document.directives.yaml.version !== "1.2") {
    mistakes.push(source.diagnostic(0, 5, "this file declares another YAML version; scenarios must be YAML 1.2"));
  }
  if (mistakes.length > 0) throw new InputError(slipsOrElse(source, mistakes));
  const nested = overnestedKey(document.contents);
  if (nested !== undefined) throw tooDeep(source, nested.range?.[0] ?? 0);
  if (!text.includes("<<")) return document;
  try {
    expandMergeKeys(document.contents, { maxValues: MOST_VALUES, maxDepth: DEEPEST });
  } catch (error) {
    if (!(error instanceof MergeError)) throw error;
    const [from = 0, to = 1] = error.key.range ?? [];
    throw new InputError([source.diagnostic(from, to, error.message)]);
  }
  return document;
}

/** No person's scenario is as long, and a parser takes its time for what is. */
const LONGEST = 10_000_000;

/** A pin on one line counts as one value. */
const KEYS_OF_PIN = 8;

function refuseSize(source: Source, text: string): void {
  if (text.length > LONGEST) throw new InputError([source.diagnostic(0, 1, `this file is larger than ${LONGEST / 1e6} MB, the limit for a scenario`)]);
  let keys = 0;
  let isInTiming = false;
  for (const line of text.split("\n", text.length > MOST_VALUES ? undefined : 0)) {
    if (/^\w/.test(line)) isInTiming = line.startsWith("timing:");
    const own = line.trimStart().startsWith("#") ? 0 : line.split(": ").length - 1;
    keys += isInTiming ? Math.ceil(own / KEYS_OF_PIN) : own;
    if (keys > MOST_VALUES) throw new InputError([tooMany(source)]);
  }
}

/** The parser itself does not survive tens of thousands of brackets, or of dashes on a line. */
function refuseDepth(source: Source, text: string): void {
  const bracket = bracketDeeperThan(DEEPEST, text);
  if (bracket !== undefined) throw tooDeep(source, bracket);
  const dashes = /(?:[-?:][ \t]+){100}/.exec(text);
  if (dashes !== null) throw tooDeep(source, dashes.index);
  const indent = /^[ ]{1000}/m.exec(text);
  if (indent !== null) throw tooDeep(source, indent.index);
}

function tooDeep(source: Source, at: number): InputError {
  return new InputError([source.diagnostic(at, at + 1, "this is nested too deeply to be a scenario")]);
}

/** As many lines of what is no YAML are shown: a file of another kind stumbles on each of its thousands. */
const MOST_LINES = 10;

/** One slip makes a parser stumble several times; the first on each line is the one that says something. */
function onePerLine(source: Source, text: string, problems: readonly YAMLError[]): Diagnostic[] {
  const found: Diagnostic[] = [];
  for (const [index, problem] of problems.entries()) {
    const { message, hint, at } = inWords(text, problem);
    const one = source.diagnostic(at, at < problem.pos[0] ? at + 1 : problem.pos[1], message, hint);
    if (found.some(({ line }) => line === one.line)) continue;
    found.push(one);
    if (found.length < MOST_LINES || index === problems.length - 1) continue;
    found.push(source.diagnostic(at, problem.pos[1], "too many YAML errors, stopping here; is this file a scenario?"));
    break;
  }
  return found;
}

const COMPARISON_HINT = "put quotes around a comparison: \">= 95%\"";

function inWords(text: string, problem: YAMLError): { message: string; hint?: string; at: number } {
  const at = problem.pos[0];
  const open = /^Missing closing|must be sufficiently indented and end with/.test(problem.message) ? openBefore(text, at) : undefined;
  if (open !== undefined) return { message: `this \`${text[open]}\` is never closed`, at: open };
  // The error may be at the sign or after it, as in `> 1s`.
  const signLength = />=? *$/.exec(text.slice(Math.max(0, at - 8), at))?.[0].length ?? 0;
  const startsComparison = /^>[=\s]*[\d.]/.test(text.slice(at - signLength)) && text[at - signLength - 1] !== "-";
  if (startsComparison || /Block scalar header/.test(problem.message)) {
    const start = at - signLength;
    return { message: "YAML reads a value that begins with `>` as a block of text", hint: COMPARISON_HINT, at: start };
  }
  switch (problem.code) {
    case "MULTIPLE_DOCS":
      return { message: "a second YAML document starts here; a scenario must be a single document", at };
    case "TAB_AS_INDENT":
      return { message: "YAML must be indented with spaces, not tabs", at };
    case "BAD_ALIAS":
      return { message: `YAML: ${sentence(problem.message)}`, hint: "put quotes around a value that begins with `*`", at };
    case "BAD_SCALAR_START":
      return { message: `YAML: ${sentence(problem.message)}`, hint: "put quotes around the value", at };
    case "BLOCK_AS_IMPLICIT_KEY":
      return { message: "unexpected key in the middle of a YAML value", hint: "check the indentation; put quotes around a value that contains a colon", at };
    case "TAG_RESOLVE_FAILED":
      return { message: "YAML tags are not supported in a scenario", at };
    default:
      return { message: `YAML: ${sentence(problem.message)}`, at };
  }
}

/** In the middle of a sentence of ours. */
function sentence(text: string): string {
  const first = text.split("\n")[0] as string;
  return first.charAt(0).toLowerCase() + first.slice(1);
}
