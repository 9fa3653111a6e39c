/** The check of a library function's options, with a suggestion for a misspelt one. */
import { refuseUnknownOptions } from "../data/known-options.ts";
import { didYouMean } from "../scenario/reading/diagnostics.ts";

/** Every key of a type of options, so that the compiler notices one that is missing. */
export type OptionNames<Options> = Record<keyof Options, true>;

/** `hintFor` may say where an unknown option belongs. */
export function requireKnownOptions(
  functionName: string,
  options: unknown,
  names: { readonly [name: string]: true },
  hintFor?: (name: string) => string | undefined,
): void {
  const suggestionFor = (name: string) => didYouMean(name, Object.keys(names)) || undefined;
  refuseUnknownOptions(functionName, options, names, (name) => hintFor?.(name) ?? suggestionFor(name));
}

export function checkSignal(signal: AbortSignal | undefined): void {
  if (signal === undefined || typeof signal?.throwIfAborted === "function") return;
  throw new TypeError("`signal` must be an AbortSignal, such as the `signal` of a test's context");
}
