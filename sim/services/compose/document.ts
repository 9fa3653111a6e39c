/**
 * Converts each YAML document of a Compose file to plain data. Aliases and merge keys (`<<`) are resolved, variables
 * are expanded, and the position of each key is recorded for error messages.
 */
import { isMap, isScalar, isSeq, parseAllDocuments, type Node, type Pair, type Scalar } from "yaml";
import { MergeError, YamlReferences } from "../../configuration/yaml-references.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Source } from "../../scenario/reading/document.ts";
import { errorAt, type Place } from "./files.ts";
import { interpolated, type VariableProblem } from "./interpolate.ts";
import { fieldsOf, type Fields, type Variables } from "./values.ts";
import { overnestedKey } from "../../scenario/reading/nested-keys.ts";

export interface ComposeDocument {
  readonly data: Fields;
  /** The paths that are tagged `!reset` or `!override`. When files are merged, earlier values there are dropped. */
  readonly cleared: readonly (readonly string[])[];
  /** Where keys are, by paths such as `services.api.volumes`. */
  readonly places: ReadonlyMap<string, Place>;
}

export type OnProblem = (problem: VariableProblem, place: Place) => void;

/** Aliases can expand a short file exponentially, or form a cycle. */
const MAX_VALUES = 200_000;
const MAX_DEPTH = 64;

/** Throws an InputError for invalid YAML, and for a document that is too large or too deeply nested. */
export function documentsOf(source: Source, variables: Variables, onProblem: OnProblem): ComposeDocument[] {
  return parseAllDocuments(source.text, { prettyErrors: false, logLevel: "silent" }).map((document) => {
    const [error] = document.errors;
    if (error !== undefined) {
      throw new InputError([source.diagnostic(...error.pos, `cannot read this file as YAML: ${error.message}`)]);
    }
    const [from, to] = overnestedKey(document.contents)?.range ?? [];
    if (from !== undefined) throw errorAt({ source, from, to: to! }, "cannot read this file: its keys nest too deeply");

    const converter = new Converter(source, new YamlReferences(document.contents), variables, onProblem);
    try {
      const data = fieldsOf(converter.valueOf(document.contents, []));
      return { data, cleared: converter.cleared, places: converter.places };
    } catch (problem) {
      if (!(problem instanceof MergeError)) throw problem;
      throw errorAt(converter.placeOf(problem.key), `cannot read this file: ${problem.message}`);
    }
  });
}

class Converter {
  readonly cleared: string[][] = [];
  readonly places = new Map<string, Place>();
  readonly #source: Source;
  readonly #references: YamlReferences;
  readonly #variables: Variables;
  readonly #onProblem: OnProblem;
  #count = 0;

  constructor(source: Source, references: YamlReferences, variables: Variables, onProblem: OnProblem) {
    this.#source = source;
    this.#references = references;
    this.#variables = variables;
    this.#onProblem = onProblem;
  }

  /** Converts the node at `path`, following an alias. Returns undefined for a value that is tagged `!reset`. */
  valueOf(written: unknown, path: string[], depth = 0): unknown {
    const node = this.#references.resolve(written) as Node | null | undefined;
    if (node === undefined) throw errorAt(this.placeOf(written), "cannot read this alias: its anchor is not above it");
    if (node === null) return null;

    this.#count += 1;
    if (this.#count > MAX_VALUES || depth > MAX_DEPTH) {
      throw errorAt(this.placeOf(written), "cannot read this file: it nests too deeply, or has too many values");
    }

    if (node.tag === "!reset" || node.tag === "!override") this.cleared.push(path);
    if (node.tag === "!reset") return undefined;
    if (isMap(node)) return this.#mapOf(this.#references.pairsOf(node), path, depth + 1);
    if (isScalar(node)) return this.#scalarOf(node);
    if (!isSeq(node)) return null;

    return node.items
      .map((item, at) => this.valueOf(item, [...path, String(at)], depth + 1))
      .filter((item) => item !== undefined);
  }

  #mapOf(pairs: readonly Pair[], path: string[], depth: number): Fields {
    const entries = pairs.map(({ key, value }): [string, unknown] => {
      const name = isScalar(key) ? (key.source ?? String(key.value)) : String(key);
      this.places.set([...path, name].join("."), this.placeOf(key));
      return [name, this.valueOf(value, [...path, name], depth)];
    });
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  }

  /** Compose's YAML parser takes `0755` for an octal number, and allows `1_000`. */
  #scalarOf(node: Scalar): unknown {
    const isPlain = node.type === "PLAIN" && node.tag === undefined;
    const plain = isPlain ? (node.source ?? "") : "";
    if (/^0[0-7]+$/.test(plain)) return Number.parseInt(plain, 8);
    if (/^[1-9][\d_]*$/.test(plain)) return BigInt(plain.replaceAll("_", "")).toString();
    if (typeof node.value !== "string") return node.value;
    return interpolated(node.value, this.#variables, (problem) => this.#onProblem(problem, this.placeOf(node)));
  }

  placeOf(node: unknown): Place {
    const [from = 0, to = 1] = (node as Node | null)?.range ?? [];
    return { source: this.#source, from, to };
  }
}
