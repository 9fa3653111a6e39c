/**
 * Edits esbuild's output. esbuild prints one statement per line, and no string spans lines once template literals are
 * lowered, so patterns on lines suffice. No line moves, so the source map stays valid.
 */

/** Takes the place of the first line, which `asAsyncBody` fills. */
export const BANNER = "// imports";

const IMPORT = /^(?:import (?:[^";]+? from )?|export \* from )"[^"\n]+"(?: with \{[^}]*\})?;$/gm;
const EXPORT_LIST = /^export \{([^}]*)\};$/m;

/** esbuild lowers `await` only inside a function, so this moves all of an ES module but its imports into one. */
export function asAsyncBody(module: string): string {
  const imports: string[] = [];
  const blank = (statement: string): string => statement.replace(/[^\n]/g, "");
  const getters = (EXPORT_LIST.exec(module)?.[1] ?? "")
    .split(",")
    .flatMap((item) => item.trim() || [])
    .map((item) => item.split(" as "))
    .map(([local, name = local]) => `get ${name}() { return ${local}; }`);
  const body = module.replace(EXPORT_LIST, blank).replace(IMPORT, (statement) => {
    imports.push(statement.replaceAll("\n", " "));
    return blank(statement);
  });
  const head = `${imports.join(" ")} export {}; __load.later(async () => { __load.exports({ ${getters.join(", ")} });`;
  return `${body.replace(BANNER, () => head)}\n});`;
}

const BURN = "--__fuel < 0 && (__fuel = __refuel())";

/** Counts loop iterations, so that an endless loop crashes its node at the same point in every run. */
function withLoopGuards(code: string): string {
  if (!/\b(?:for|while) \(/.test(code)) return code;
  return code
    .replace(/^( *(?:[\w$]+: )?(?:(?:for|while) \((?!.*\b(?:switch|class)\b).*\)|do) \{)$/gm, `$1 ${BURN};`)
    .replace(/^( *(?:\} )?while \()(?!.*__refuel)/gm, `$1${BURN}, `)
    .replace(/^( *(?:[\w$]+: )?for \([^;"'/\n]*; ); (?!.*__refuel)/gm, `$1(${BURN}, true); `)
    .replace(/^( *(?:[\w$]+: )?for \([^;"'/\n]*; )(?!.*__refuel)(?=.*; )/gm, `$1${BURN}, `);
}

/** Where it lowers a class that refers to itself, esbuild renames it, which would show in `error.constructor.name`. */
const withClassNames = (code: string): string =>
  code.replace(
    / = class _([\w$]+) (?:extends [\w$.]+ )?\{$/gm,
    '$& static { if (typeof this.name === "string") Object.defineProperty(this, "name", { value: "$1" }); }',
  );

const NUMBERED =
  /(?:\bfunction\*? |\bclass )([\w$]+\d)\b|^ *(?:const|let|var) ([\w$]+\d) = (?:function\b|class\b|\(.*\) => )/gm;
/** Names that esbuild's own code uses, and those of minified code, which no one reads. */
const MUST_STAY = /^(_|.{1,2}$|(require|module|exports|Promise|Object|Symbol)$)/;

/**
 * esbuild numbers a function or class that shadows another name: `Queue` becomes `Queue2`. The source's own names are
 * valid, so this puts them back. Unlike esbuild's `keepNames`, it costs nothing at run time.
 */
function withOwnNames(code: string, readSource: () => string): string {
  const numbered = new Set([...code.matchAll(NUMBERED)].map(([, first, second]) => (first ?? second) as string));
  if (numbered.size === 0) return code;
  const words = new Set(readSource().match(/[\w$]+/g));
  const originals = new Map<string, string>();
  for (const name of numbered) {
    const stems = [name.slice(0, -1), name.replace(/\d\d$/, "")].filter((stem) => stem !== name && words.has(stem));
    const [stem = ""] = stems;
    if (words.has(name) || stems.length !== 1 || MUST_STAY.test(stem)) continue;
    // A function in a block is declared under a second name, and then assigned to its own.
    if ([",", ";"].some((end) => code.includes(` ${stem} = ${name}${end}`))) continue;
    originals.set(name, stem.padEnd(name.length));
  }
  return originals.size === 0
    ? code
    : code.replace(/(?<![\w$])[\w$]+\d(?![\w$])/g, (name) => originals.get(name) ?? name);
}

/** Makes lowered async functions, generators and imports use the environment's drivers. */
const withOwnHelpers = (code: string, isNodeMode: boolean): string =>
  code
    .replace(/^var (__async\d*) = (?=\(__this, )/gm, "var $1 = __runAsync, __replaced = ")
    .replace(
      /^var (__asyncGenerator\d*) = (?=\(__this, [^]{0,300}? instanceof (__await\d*)\b)/gm,
      "var $1 = __runAsyncGenerator.bind(null, $2), __replaced = ",
    )
    .replace(
      /^var (__toESM\d*) = \(mod\d*, (isNodeMode\d*), (target\d*)\) => (?=\(\3 = (mod\d*) )/gm,
      `var $1 = ($4, $2 = ${isNodeMode}, $3) => __load.isNamespace($4) ? $4 : `,
    )
    .replace(/Promise\.resolve\(\)\.then\(\(\) => (__toESM\d*)\(require\(/g, (call, toNamespace: string) =>
      `__load.import(${toNamespace}, (then) => then((`.padEnd(call.length),
    );

/** See `env/tsc.ts`. */
const withTscSemantics = (code: string): string =>
  code
    .replace(/^module\.exports = (__toCommonJS\d*\(\S+\));$/m, "module.exports = __load.tscExports($1);")
    .replace(/^var __toESM\d* = .*?__load\.isNamespace\((\w+)\) \? \1 : /m, "$&__load.callableNamespace($1) ?? ");

export interface Dialect {
  /** The default import of a CommonJS module is `module.exports`, even if that is marked `__esModule`. */
  readonly isNodeMode: boolean;
  /** TypeScript that tsc would compile to CommonJS. */
  readonly isTscCommonJs: boolean;
}

export function rewritten(code: string, { isNodeMode, isTscCommonJs }: Dialect, readSource: () => string): string {
  const named = withOwnNames(code.replace(/^#!.*/, ""), readSource);
  const text = withOwnHelpers(withLoopGuards(named.includes("class _") ? withClassNames(named) : named), isNodeMode);
  return isTscCommonJs ? withTscSemantics(text) : text;
}

/** Also in the form that `import-order.ts` writes. */
const COMPILED_IMPORT =
  /^(?:var (?:\S+, )?__import\d+ = \(\) => |var |(?=__reExport|require))(?:\S+ = (?:__toESM\d*\()?|__reExport\d*\(\S+ )?require\(("[^"\n]+")\)/gm;

/** The specifiers of an ES module's `import` and `export … from` statements, in order. */
export const staticImports = (code: string): string[] =>
  [...code.matchAll(COMPILED_IMPORT)].map(([, name]) => JSON.parse(name as string) as string);
