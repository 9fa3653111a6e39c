/** The one check of the options that the library's functions take. A test runner does not check their types. */

/**
 * Throws unless `options` is an object with only known keys. A misspelt `invariants` would otherwise give a pass.
 * `hintFor` may say what was meant. Without a hint, the error lists the options.
 */
export function refuseUnknownOptions(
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

  const hint = hintFor?.(unknownName) ?? `; its options are ${Object.keys(names).join(", ")}`;
  throw new RangeError(`${functionName} has no option \`${unknownName}\`${hint}`);
}
