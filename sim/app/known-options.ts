/** The one check of the options that the library's functions take. A test runner does not check their types. */
import { didYouMean } from "../scenario/reading/diagnostics.ts";

/** Every key of a type of options, so that the compiler notices one that is missing. */
export type OptionNames<Options> = Record<keyof Options, true>;

/**
 * Throws unless `options` is an object with only known keys. A misspelt `invariants` would otherwise give a pass.
 * `hintFor` may say where an unknown option belongs.
 */
export function requireKnownOptions(
  functionName: string,
  options: unknown,
  names: { readonly [name: string]: true },
  hintFor?: (name: string) => string | undefined,
): void {
  if (typeof options !== "object" || options === null || Array.isArray(options)) {
    throw new TypeError(`the last argument of ${functionName} must be an object of options`);
  }

  const unknownName = Object.keys(options).find((name) => !Object.hasOwn(names, name));
  if (unknownName === undefined) return;

  const known = Object.keys(names);
  const hint = hintFor?.(unknownName) ?? (didYouMean(unknownName, known) || `; its options are ${known.join(", ")}`);
  throw new RangeError(`${functionName} has no option \`${unknownName}\`${hint}`);
}
