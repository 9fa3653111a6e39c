/**
 * Finds the fields that an invariant reads, by matching patterns in its source text. At run time, proxies report
 * the reads of objects. A primitive has no proxy, so `node.leader.term` on a string would silently give undefined.
 *
 * Each field is recorded under its owner. In `node.leader.term`, `leader` owns `term`. In `node.values[key].sum`, and
 * in a loop over `node.values`, the entries of `values` own `sum`. In a path, `ANY` stands for any key or index.
 */
import { ANY, type Path } from "../../data/readable/path.ts";

/** A comment, a string, a template or a number. */
const LITERAL = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|`(?:\\.|[^`\\])*`|\b\d\w*/g;

/** The source without comments and literals, except for the expressions in templates. */
const codeOf = (source: string): string =>
  source.replace(LITERAL, (text) => {
    if (text.startsWith("`")) return `(${text.match(/(?<=\$\{)[^}]*/g)?.join(";") ?? ""})`;
    const isComment = text.startsWith("/");
    return isComment ? " " : "0";
  });

/**
 * A field of a field: `.k1.value`, `["k1"]?.value` or `get("k1").value`. Calls are left out: a missing method
 * throws.
 */
const FIELD_OF_FIELD = /(?<!\.)[."']([\w$]+)(?=(?:["'][\])])?\??\.([A-Za-z_$][\w$]*)\b(?!\())/g;
/** `values[key].value`, `values.get(key).value` or `log.last().term`. */
const FIELD_OF_ENTRY =
  /([\w$]+)(?=(?:(?:\?\.)?\[[^[\]]*]|\??\.(?:get|at|last)\([^()]*\))\??\.([A-Za-z_$][\w$]*)\b(?!\())/g;
/** `Object.values(node.values ?? {})`, `node.values.entries()` or `node.values`. */
const COLLECTION = [
  String.raw`Object\.(?:values|entries)\((?:[\w$]+(?:\(\w*\))?\??\.)*(?<wrapped>[\w$]+)(?:\s*\?\?\s*\{})?\)`,
  String.raw`(?:[\w$]+\??\.)*?(?<direct>[\w$]+)(?:\.(?:values|entries)\(\))?`,
].join("|");
/** `value`, `{ field }`, or either as the second of a pair. */
const ENTRY = String.raw`(?:\[[\w$]*,\s*)?(?<entry>[\w$]+|\{[\w$,\s]*})]?`;
const METHODS = "every|some|find|filter|map|flatMap|forEach";
/** A callback or a `for…of` over a collection whose name the source shows. */
const LOOPS = [
  new RegExp(String.raw`(?:${COLLECTION})\??\.(?:${METHODS})\(\s*\(?${ENTRY}[\w$,\s]*\)?\s*=>`, "g"),
  new RegExp(String.raw`for\s*\((?:const|let)\s*${ENTRY}\s*of\s+(?:${COLLECTION})\)`, "g"),
];
/** The same over any other expression, such as `valuesOf(node.values)` or `[...node.values.values()]`. */
const OPAQUE_LOOPS = [
  new RegExp(String.raw`[)\]]\??\.(?:${METHODS})\(\s*\(?${ENTRY}[\w$,\s]*\)?\s*=>`, "g"),
  new RegExp(String.raw`for\s*\((?:const|let)\s*${ENTRY}\s*of\s+[\w$.]+\([^()]*\)\)`, "g"),
];

/** The fields that an invariant's source text mentions. "Written" means written in the source, and not assigned. */
export class WrittenFields {
  /** By a field's name, or by `name,…` for its entries. */
  readonly #fields = new Map<string, Set<string>>();
  /** The fields of entries whose collection the source does not show. */
  readonly ofUnknownEntries: readonly string[];

  readonly #code: string;

  constructor(source: string) {
    const code = codeOf(source);
    this.#code = code;
    // This pattern needs the string literals, as in `["k1"]`, which `code` lacks.
    for (const [, key, field] of source.matchAll(FIELD_OF_FIELD)) this.#add(key!, field!);
    for (const [, key, field] of code.matchAll(FIELD_OF_ENTRY)) this.#add(`${key},${ANY}`, field!);

    const loops = loopsIn(code, LOOPS);
    for (const { owner, fields } of loops) for (const field of fields) this.#add(`${owner},${ANY}`, field);

    const loopsOverUnknown = loopsIn(code, OPAQUE_LOOPS).filter(
      ({ start }) => !loops.some((loop) => loop.start === start),
    );
    this.ofUnknownEntries = loopsOverUnknown.flatMap(({ fields }) => fields);
  }

  #add(owner: string, field: string): void {
    this.#fields.set(owner, (this.#fields.get(owner) ?? new Set<string>()).add(field));
  }

  /** Whether the source reads a field of this name, and never allows for its absence with `?.`, `??` or `undefined`. */
  requires(field: string): boolean {
    // A name with a digit, such as `k1` or `n2`, is a key of the data.
    if (!/^[A-Za-z_]+$/.test(field)) return false;

    const read = String.raw`\.${field}\b|[{,]\s*${field}\s*[,}:][^;]*?(?:=|\bof\b)`;
    const absent = String.raw`(?:undefined|void 0|null)`;
    const guards = [
      String.raw`\?\.${field}\b`,
      String.raw`\b${field}\s*(?:\?[.?]|[!=]==?\s*${absent})`,
      String.raw`(?:${absent}\s*[!=]==?|typeof)\s*[\w$.[\]]*\b${field}\b`,
    ];
    return new RegExp(read).test(this.#code) && !new RegExp(guards.join("|")).test(this.#code);
  }

  /** The fields that the source reads of the value at this path. */
  of({ steps }: Path): string[] {
    const isEntry = steps.at(-1) === ANY;
    const owner = steps.slice(isEntry ? -2 : -1).join();
    return [...(this.#fields.get(owner) ?? [])];
  }
}

/**
 * The loops that match a pattern. `start` is the position of the body, and `fields` are those that it reads of an
 * entry.
 */
function loopsIn(
  code: string,
  patterns: readonly RegExp[],
): { owner: string | undefined; start: number; fields: string[] }[] {
  return patterns
    .flatMap((pattern) => [...code.matchAll(pattern)])
    .map((loop) => {
      const { wrapped, direct, entry } = loop.groups!;
      const start = loop.index + loop[0].length;
      return { owner: wrapped ?? direct, start, fields: fieldsOf(entry!, bodyOf(code.slice(start))) };
    });
}

/** The expression, statement or block at the start of some code. */
function bodyOf(code: string): string {
  let depth = 0;
  for (const { 0: sign, index } of code.matchAll(/[(){};]/g)) {
    if ("({".includes(sign)) depth += 1;
    if (")}".includes(sign)) depth -= 1;
    const endsStatement = depth === 0 && sign !== ")";
    if (depth < 0 || endsStatement) return code.slice(0, index);
  }
  return code;
}

/** The fields that a loop reads of its entry: those that it destructures, or each `entry.field` that is not a call. */
function fieldsOf(entry: string, body: string): string[] {
  if (entry.startsWith("{")) return entry.match(/[\w$]+/g) ?? [];
  const reads = [...body.matchAll(/(?<![\w$]|[^.]\.)([\w$]+)\??\.([A-Za-z_$][\w$]*)\b(?!\()/g)];
  return reads.filter(([, owner]) => owner === entry).map((read) => read[2]!);
}
