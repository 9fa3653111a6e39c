/** The wording for a read that probably does not do what an invariant's author meant. */
export interface DoubtFigures {
  readonly invariant: string;
  /** `at` and `slice` occur only in the journals and results of 0.17 and earlier. */
  readonly kind: "undefined" | "at" | "slice" | "number" | "has" | "context" | "states";
  readonly path: string;
  readonly keys?: readonly string[];
}

const CONTEXT_FIELDS = "`node`, `before`, `restarted`, `all` and `up`";

export function doubtText({ invariant, kind, path, keys = [] }: DoubtFigures): string {
  const texts = {
    undefined: `reads \`${path}\`, which was always undefined${hintFor(path, keys)}`,
    at: `calls \`${path}\` with a negative position, which is undefined here; use \`last()\``,
    slice: `calls \`${path}\` with a negative start, which a log treats as 0; subtract from its \`length\``,
    number: `uses \`${path}\` as a number, but it is a record or a list`,
    has: `calls \`has\` for \`${path}\`, which never existed${hintFor(path, keys)}; to require that, use \`in\``,
    context: `reads \`${path}\` from its second argument, which has only ${CONTEXT_FIELDS}`,
    states: `reads \`${path}\`, which is always undefined: \`all\` and \`up\` are arrays of states, in the nodes' order`,
  };
  return `the invariant “${invariant}” ${texts[kind]}`;
}

function hintFor(path: string, keys: readonly string[]): string {
  if (/\.(length|size)$/.test(path)) return "; `length` is for lists, `size` for maps, and `Object.keys` for records";
  return keys.length === 0 ? "" : ` (the keys there include ${keys.map((key) => `\`${key}\``).join(", ")})`;
}
