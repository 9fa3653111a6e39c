/** What a program's own source files show before it runs. A miss only makes a hunt or the wait for `setup` less exact. */
import type { CodeFacts } from "../../scenario/services/config.ts";
import type { Program } from "../../guests/async/guest.ts";

/** The string literals that are passed to the functions of `splitbrain/assert`. */
export interface Marks extends Pick<CodeFacts, "faultPoints" | "sometimes"> {
  readonly always: readonly string[];
}

export interface ProgramFacts extends CodeFacts, Marks {
  /** It starts a server, with `net`, `http` or one of the common frameworks. */
  readonly listens: boolean;
  readonly callsAlways: boolean;
  /** For a test: what its calls may depend on. */
  readonly usesIteration: boolean;
  readonly usesRandom: boolean;
}

const LISTENS = /\.listen\(|\bserve\(|\bcreateServer\(|\bnew (WebSocket\.?)?Server\(/;
const USES_DISK = /["'](node:)?fs(\/promises|-extra)?["']|\b(lowdb|nedb|node-persist|write-file-atomic)\b/;
/** Compilers turn the call of an import into `(0, assert_1.faultPoint)(…)`. */
const FAULT_POINT = /\bfaultPoint\)?\(\s*(["'`])([^"'`$\\\n]+)\1/g;
const SOMETIMES = /\bsometimes\)?\((?:[^;\n]*?,)?\s*(["'`])((?:(?!\1)[^$\\\n])+)\1\s*\)/g;
/** The condition may have commas only in brackets, so that no string of the details is taken for the name. */
const ALWAYS = /\balways\)?\((?:[^;\n(),]|\([^;\n()]*\))+,\s*(["'`])((?:(?!\1)[^$\\\n])+)\1\s*[,)]/g;
const COMMENT = /^\s*(\/\/|\/?\*).*$/gm;

const known = new WeakMap<Program, ProgramFacts>();

export function markedIn(sources: readonly string[]): Marks {
  const texts = sources.map((text) => text.replace(COMMENT, ""));
  const literals = (call: RegExp): string[] =>
    texts.flatMap((text) => [...text.matchAll(call)].map((match) => match[2] as string));
  return { faultPoints: literals(FAULT_POINT), sometimes: literals(SOMETIMES), always: literals(ALWAYS) };
}

export function factsOf(program: Program): ProgramFacts {
  if (!known.has(program)) {
    const texts = program.sources.own.map(({ text }) => text.replace(COMMENT, ""));
    const marked = texts.some((text) => text.includes("splitbrain/assert")) ? texts : [];
    known.set(program, {
      ...markedIn(marked),
      listens: texts.some((text) => LISTENS.test(text)),
      callsAlways: marked.some((text) => /\balways\b/.test(text)),
      usesIteration: texts.some((text) => /\biteration\b/.test(text)),
      usesRandom: texts.some((text) => /random|faker/i.test(text)),
      usesDisk: texts.some((text) => USES_DISK.test(text)),
    });
  }
  return known.get(program) as ProgramFacts;
}
