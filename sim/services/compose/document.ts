/** One YAML document of a Compose file as plain data, with its variables expanded. */
import { isAlias, isMap, isScalar, isSeq, parseAllDocuments, visit, type Node, type Pair, type Scalar } from "yaml";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Source } from "../../scenario/reading/document.ts";
import { errorAt, type Place } from "./files.ts";
import { interpolated, type VariableProblem } from "./interpolate.ts";
import { fieldsOf, listOf, type Fields, type Variables } from "./values.ts";
import { overnestedKey } from "../../scenario/reading/nested-keys.ts";

export interface ComposeDocument {
  readonly data: Fields;
  /** The paths that are tagged `!reset` or `!override`. What earlier files have there is dropped. */
  readonly cleared: readonly (readonly string[])[];
  /** Where keys are, by paths such as `services.api.volumes`. */
  readonly places: ReadonlyMap<string, Place>;
}

export type OnProblem = (problem: VariableProblem, place: Place) => void;

/** Aliases can multiply a short file, or make it endless. */
const MAX_VALUES = 200_000;
const MAX_DEPTH = 64;

/** Throws an InputError. */
export function documentsOf(source: Source, variables: Variables, onProblem: OnProblem): ComposeDocument[] {
  return parseAllDocuments(source.text, { prettyErrors: false, logLevel: "silent" }).map((document) => {
    const [error] = document.errors;
    if (error !== undefined)
      throw new InputError([source.diagnostic(...error.pos, `cannot read this file as YAML: ${error.message}`)]);
    const [from, to] = overnestedKey(document.contents)?.range ?? [];
    if (from !== undefined) throw errorAt({ source, from, to: to! }, "cannot read this file: its keys nest too deeply");
    const converter = new Converter(source, variables, onProblem);
    const anchors = new Map<string, Node>();
    visit(document, {
      Node(_, node) {
        if (isAlias(node)) converter.aliases.set(node, anchors.get(node.source));
        else if (node.anchor !== undefined) anchors.set(node.anchor, node);
      },
    });
    const data = fieldsOf(converter.valueOf(document.contents, []));
    return { data, cleared: converter.cleared, places: converter.places };
  });
}

class Converter {
  readonly aliases = new Map<Node, Node | undefined>();
  readonly cleared: string[][] = [];
  readonly places = new Map<string, Place>();
  readonly #source: Source;
  readonly #variables: Variables;
  readonly #onProblem: OnProblem;
  #count = 0;

  constructor(source: Source, variables: Variables, onProblem: OnProblem) {
    this.#source = source;
    this.#variables = variables;
    this.#onProblem = onProblem;
  }

  /** Undefined for a value that is reset. */
  valueOf(written: unknown, path: string[], depth = 0): unknown {
    const node = isAlias(written) ? this.aliases.get(written) : (written as Node | null);
    if (node === undefined) throw errorAt(this.#placeOf(written), "cannot read this alias: its anchor is not above it");
    if (node === null) return null;
    this.#count += 1;
    if (this.#count > MAX_VALUES || depth > MAX_DEPTH)
      throw errorAt(this.#placeOf(written), "cannot read this file: it nests too deeply, or has too many values");
    if (node.tag === "!reset" || node.tag === "!override") this.cleared.push(path);
    if (node.tag === "!reset") return undefined;
    if (isMap(node)) return this.#mapOf(node.items, path, depth + 1);
    if (!isSeq(node)) return isScalar(node) ? this.#scalarOf(node) : null;
    const isMerged = path.at(-1) === "<<";
    return node.items
      .map((item, at) => this.valueOf(item, isMerged ? path.slice(0, -1) : [...path, String(at)], depth + 1))
      .filter((item) => item !== undefined);
  }

  /** The map's own keys win, and then earlier merges win over later ones. */
  #mapOf(pairs: readonly Pair[], path: string[], depth: number): Fields {
    const merged = pairs.filter(isMerge).flatMap(({ value }) => {
      return listOf(this.valueOf(value, isSeq(value) ? [...path, "<<"] : path, depth)).map(fieldsOf);
    });
    const own = pairs
      .filter((pair) => !isMerge(pair))
      .map(({ key, value }): [string, unknown] => {
        const name = isScalar(key) ? (key.source ?? String(key.value)) : String(key);
        this.places.set([...path, name].join("."), this.#placeOf(key));
        return [name, this.valueOf(value, [...path, name], depth)];
      });
    const all = new Map([...merged.toReversed().flatMap((one) => Object.entries(one)), ...own]);
    return Object.fromEntries([...all].filter(([, value]) => value !== undefined));
  }

  /** Compose's YAML parser takes `0755` for an octal number, and allows `1_000`. */
  #scalarOf(node: Scalar): unknown {
    const plain = node.type === "PLAIN" && node.tag === undefined ? (node.source ?? "") : "";
    if (/^0[0-7]+$/.test(plain)) return Number.parseInt(plain, 8);
    if (/^[1-9][\d_]*$/.test(plain)) return BigInt(plain.replaceAll("_", "")).toString();
    if (typeof node.value !== "string") return node.value;
    return interpolated(node.value, this.#variables, (problem) => this.#onProblem(problem, this.#placeOf(node)));
  }

  #placeOf(node: unknown): Place {
    const [from = 0, to = 1] = (node as Node | null)?.range ?? [];
    return { source: this.#source, from, to };
  }
}

const isMerge = ({ key }: Pair): boolean => isScalar(key) && key.type === "PLAIN" && key.source === "<<";
