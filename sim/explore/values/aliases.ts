import { isMutable } from "../../runtime/invariants/memory.ts";

type Path = readonly unknown[];

/**
 * For each further reference to a mutable object: its path, and the path of the first. Two equal memories with other
 * aliases have other futures. Paths hold keys rather than positions, so that symmetry renames them with the memory.
 */
export function aliasesOf(memory: unknown): (readonly [Path, Path])[] {
  const first = new Map<object, Path>();
  const aliases: (readonly [Path, Path])[] = [];
  const visit = (value: unknown, parent: Path, step: unknown): void => {
    if (!isMutable(value)) return;
    const [path, known] = [[...parent, step], first.get(value)];
    if (known !== undefined) return void aliases.push([path, known]);
    first.set(value, path);
    if (value instanceof Map || value instanceof Set) {
      [...value.keys()].forEach((key, at) => visit(key, path, ["key", at]));
      if (value instanceof Map) for (const [key, item] of value) visit(item, path, ["value", key]);
    } else for (const [key, item] of Object.entries(value)) visit(item, path, key);
  };
  visit(memory, [], "");
  return aliases;
}
