/** A shrunk failure, `NAME.yaml` or `NAME.failure.yaml`, may have the run that was found beside it. */

export const originalOf = (path: string): string => path.replace(/(\.failure)?\.ya?ml$/, ".original.yaml");

/** The same for a shrunk failure and its original. */
export const failureOf = (path: string): string => path.replace(/(\.failure|\.original)?\.ya?ml$/, "");

/** Sorts by name, with each original after its shrunk failure. */
export function originalLast(a: string, b: string): number {
  const keyOf = (path: string): string => path.replace(/\.original(\.ya?ml)$/, "$1~");
  return keyOf(a) < keyOf(b) ? -1 : 1;
}
