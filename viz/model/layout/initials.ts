/** Abbreviates the names of nodes. */

/** `frankfurt-database-1` as `fd1`, for its disc. It takes more letters where it would read as another's name or initials; `c1` is always a client. */
export function initialsOf(name: string, others: readonly string[] = []): string {
  const letters = (text: string): string => text.replace(/\d/g, "");
  const rivals = [...new Set(["c", ...others].map(letters))].filter((other) => other !== letters(name));
  const isClear = (length: number): boolean =>
    rivals.every((other) => abbreviated(other, length) !== letters(abbreviated(name, length)));
  return abbreviated(name, [1, 2].find(isClear) ?? 3);
}

/** The first letters of `controller` are those of `consumer` and `coordinator`. */
function abbreviated(name: string, letters: number): string {
  const parts = name.match(/\d+|[A-Za-z][a-z]*|[^\s\-_.:/]+/g) ?? [name];
  return parts
    .map((part) => (/^\d/.test(part) ? part : part === "controller" && letters > 1 ? "ctl" : part.slice(0, letters)))
    .join("")
    .slice(0, 5);
}
