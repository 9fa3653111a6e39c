import { isMap, parseDocument } from "yaml";

/** Removes the mutant, and expects the guarantees that it was meant to break. */
export function withoutMutant(source: string): string {
  const document = parseDocument(source);
  document.deleteIn(["options", "mutant"]);

  const expect = document.get("expect");
  if (isMap(expect)) {
    for (const { key } of expect.items) {
      if (expect.get(key) === false) expect.set(key, true);
    }
  }
  return document.toString({ lineWidth: 0 });
}
