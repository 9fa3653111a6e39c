/**
 * Reads YAML and JSON. Each scalar becomes an entry named by its path. Manifests and Helm values also embed
 * environments, argument lists and whole configuration files. Those are recognized by their keys, and read too.
 *
 * A `Text` is both input and output: `text.add` records an entry, and `text.embed` reads a value as a nested file.
 * `text.unit` labels the entries that are added next, to tell apart the documents and Compose services of one file.
 */
import { isMap, isNode, isScalar, isSeq, parse, parseAllDocuments, visit } from "yaml";
import type { Document, Pair, YAMLSeq } from "yaml";
import { MergeError, YamlReferences } from "../yaml-references.ts";
import { readArguments, readVariable, type Word } from "./lines.ts";
import { MOST_ENTRIES, type Text } from "./text.ts";

const MAX_DEPTH = 16;
// Keys whose values are variables (`extraEnvVars`), a command line (`extraFlags`), or a file (`redis.conf`).
const ENVIRONMENT_KEY = /^(env|environment|.*Env(Vars)?)$/;
const ARGUMENTS_KEY = /^(command|entrypoint|test|cmd)$|(args?|flags|opts)$/i;
const CONFIGURATION_KEY = /(conf|config|configuration|configmap|script)$|\.\w+$/i;

const startOf = (node: unknown): number => (isNode(node) ? (node.range?.[0] ?? 0) : 0);
const textOf = (node: unknown): string => (isScalar(node) && node.value !== null ? node.toString() : "");
const nameOf = ({ key }: Pair): string => (isScalar(key) ? key.toString() : "?");
const isQuoted = (node: unknown): boolean => isScalar(node) && node.type !== undefined && node.type !== "PLAIN";
const wordOf = (node: unknown): Word => ({
  text: textOf(node),
  from: startOf(node),
  to: isNode(node) ? (node.range?.[1] ?? 0) : 0,
});

/** A hint for a syntax error. */
function likelyCause(source: string): string {
  if (/^ *\t/m.test(source)) return "it is indented with tabs, and YAML needs spaces";
  return source.includes("\u00A0") ? "it has a no-break space" : "if it is a template, use its output";
}

/** The integers of YAML 1.1 that 1.2 reads otherwise, such as `060` (48), `2_000`, `0b11` and `1:30` (90). */
const OLD_INTEGER = /^[-+]?(0[0-7_]+|0b[01_]+|0x[\da-fA-F_]+|[1-9][\d_]*(:[0-5]?\d)*)$/;

/** Parses unquoted integers again by the rules of YAML 1.1. Its booleans (`yes`, `off`) are accepted anyway. */
function useYaml11Integers(document: Document): void {
  visit(document, {
    Scalar(place, node) {
      const isInteger = node.type === "PLAIN" && node.tag === undefined && OLD_INTEGER.test(node.source ?? "");
      if (isInteger && place !== "key") node.value = parse(node.source!, { version: "1.1" });
    },
  });
}

export function readYaml(text: Text, source = text.text): void {
  // Checked before parsing: 100 opening brackets or list markers in a row, or an indentation of 1,000.
  if (/([[{]\s*){100}|(- ){100}|^ {1000}/m.test(source)) return text.fail("is nested too deeply", 0);

  const documents = parseAllDocuments(source, { uniqueKeys: false, prettyErrors: false, logLevel: "silent" });
  const [error] = documents.flatMap(({ errors }) => errors);
  if (error !== undefined) return text.fail(`is not valid YAML or JSON; ${likelyCause(source)}`, error.pos[0]);

  const isPyYaml = text.file.formats.includes("yaml-1.1");
  if (isPyYaml) documents.forEach(useYaml11Integers);
  const { unit } = text;
  for (const [index, { contents }] of documents.entries()) {
    text.unit = `${unit}/${index}`;
    text.values = new Map();
    try {
      new DocumentWalk(text, new YamlReferences(contents, { lastMergeWins: isPyYaml })).visit(contents, [], 0, 0);
    } catch (error) {
      if (!(error instanceof MergeError)) throw error;
      text.fail(`cannot be read: ${error.message}`, startOf(error.key));
    }
  }
}

/** Walks one YAML document, and adds its entries to the text. */
class DocumentWalk {
  readonly #text: Text;
  readonly #references: YamlReferences;

  constructor(text: Text, references: YamlReferences) {
    this.#text = text;
    this.#references = references;
  }

  /** The value of a map's key. Undefined for any other node. */
  #fieldOf(node: unknown, name: string): unknown {
    const pairs = isMap(node) ? this.#references.pairsOf(node) : [];
    return this.#references.resolve(pairs.find(({ key }) => textOf(key) === name)?.value);
  }

  /** `at` is the offset of the node's key. */
  visit(nodeOrAlias: unknown, path: readonly string[], at: number, depth: number): void {
    const text = this.#text;
    const node = this.#references.resolve(nodeOrAlias);
    text.file.budget.step();
    // Each Compose service is a separate unit.
    if (path.length === 2 && path[0] === "services") text.unit = path[1]!;

    const isLeaf = depth > MAX_DEPTH || !(isMap(node) || isSeq(node)) || node.items.length === 0;
    if (isLeaf) return this.#leaf(node, path, at);
    if (isSeq(node)) return this.#list(node, path, at, depth);

    // As in PyYAML, a repeated key replaces the earlier one's whole value. A scalar stays, to be reported as a conflict.
    const pairs = this.#references.pairsOf(node);
    const lastPairs = new Map(pairs.map((pair) => [nameOf(pair), pair]));
    for (const pair of pairs) {
      const isReplaced = lastPairs.get(nameOf(pair)) !== pair && !isScalar(this.#references.resolve(pair.value));
      if (isReplaced) text.file.budget.step();
      else this.visit(pair.value, [...path, nameOf(pair)], startOf(pair.key), depth + 1);
    }
  }

  /**
   * Adds a scalar as a variable (`env: { A: 1 }`), as a flag (`args: { save: 60 }`), or else under its path. In the
   * last case, a value that looks like a script or a configuration is also read as a nested file.
   */
  #leaf(node: unknown, path: readonly string[], at: number): void {
    const [key = "", parent = ""] = path.toReversed();
    const value = wordOf(node);
    if (ENVIRONMENT_KEY.test(parent)) return readVariable(this.#text, key, value, at);
    if (ARGUMENTS_KEY.test(parent)) return this.#text.add("flag", key.replace(/^--/, ""), value.text, at);
    this.#text.add("key", path, value.text, at, isQuoted(node));

    const mayBeNestedFile = /\n.|^--/.test(value.text) || ARGUMENTS_KEY.test(key) || CONFIGURATION_KEY.test(key);
    // A line of a Procfile is valid YAML.
    const isProcess = path.length === 1 && / --[a-z]/.test(value.text);
    if ((mayBeNestedFile || isProcess) && value.text !== "") this.#text.embed(value.text, value.from, value.to);
  }

  /** A list of scalars is one entry, joined by commas. The items of any other list are visited by position. */
  #list(list: YAMLSeq, path: readonly string[], at: number, depth: number): void {
    const text = this.#text;
    const key = path.at(-1) ?? "";
    const items = list.items.map((item) => this.#references.resolve(item));

    if (items.every(isScalar)) {
      const words = items.map(wordOf);
      text.file.budget.step(words.length);
      text.add("key", path, words.map((word) => word.text).join(","), at);
      const holdsArguments =
        ENVIRONMENT_KEY.test(key) || ARGUMENTS_KEY.test(key) || words.some((word) => word.text.startsWith("--"));
      if (holdsArguments) readArguments(text, words);
      else if (CONFIGURATION_KEY.test(key)) for (const word of words) text.embed(word.text, word.from, word.to);
      else this.#assignments(words, path);
      return;
    }

    // Kubernetes writes a variable as an item with `name` and `value`.
    for (const [position, item] of items.entries()) {
      const name = this.#fieldOf(item, "name");
      const value = this.#fieldOf(item, "value");
      const isNamedValue = isScalar(name) && isScalar(value) && (ENVIRONMENT_KEY.test(key) || ARGUMENTS_KEY.test(key));
      if (isNamedValue) this.#leaf(value, [...path, textOf(name)], startOf(name));
      else this.visit(item, [...path, String(position)], startOf(item), depth + 1);
    }
  }

  /** An item `name=value` of a list is also an entry, as if the list were a map with the key `name`. */
  #assignments(items: readonly Word[], path: readonly string[]): void {
    for (const { text, from } of items) {
      const [, name, value] = /^([\w.-]+) *=(.*)$/.exec(text) ?? [];
      if (name !== undefined) this.#text.add("key", [...path, name], value!.trim(), from);
    }
  }
}

/**
 * Flattens the settings under a key of a scenario: `{ a: { b: [1, 2] } }` becomes the name `a.b` with the text `1,2`.
 * `prefix` goes before each name, and `resolve` follows an alias.
 */
export function flattened(root: unknown, prefix: string, resolve: (node: unknown) => unknown) {
  const entries: { readonly name: string; readonly text: string; readonly isQuoted: boolean }[] = [];
  const visit = (nodeOrAlias: unknown, path: readonly string[]): void => {
    // Nested aliases can expand a small document exponentially.
    if (entries.length > MOST_ENTRIES) return;

    const node = resolve(nodeOrAlias);
    const add = (text: string) => entries.push({ name: path.join("."), text, isQuoted: isQuoted(node) });
    const isLeaf = path.length > MAX_DEPTH || !(isMap(node) || isSeq(node)) || node.items.length === 0;
    if (isLeaf) add(textOf(node));
    else if (isMap(node)) {
      for (const { key, value } of node.items) visit(value, [...path, String(key)]);
    } else if (node.items.every(isScalar)) add(node.items.join(","));
    else node.items.forEach((item, position) => visit(item, [...path, String(position)]));
  };
  visit(root, prefix === "" ? [] : [prefix]);
  return entries;
}
