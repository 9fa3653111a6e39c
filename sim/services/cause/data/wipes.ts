/** A statement that empties a database or a table names no key or row, but deletes what earlier statements wrote. */
import { writesOf, type Exchange, type Work } from "../../../explain/data/exchange.ts";

function isWipe({ protocol, text, reply }: Exchange): boolean {
  if (reply === undefined || reply.type === "error") return false;
  if (protocol === "redis") return /^FLUSH(ALL|DB)\b/i.test(text);
  return protocol === "sql" && /^\s*(truncate|drop table)\b/i.test(text);
}

/** Gives each such statement a `delete` access for the keys or tables that it emptied. */
export function resolveWipes(works: readonly Work[]): void {
  const steps = works.flatMap(({ exchanges }) => exchanges);
  for (const wipe of steps.filter(isWipe)) {
    const words = wipe.text.toLowerCase().split(/\W+/);
    const written = steps
      .flatMap((step) => (step.server === wipe.server && step.order < wipe.order ? writesOf(step) : []))
      .filter(({ name }) => wipe.protocol === "redis" || words.includes(name.toLowerCase()));
    const byName = new Map(written.map(({ store, name }) => [name, { store, name, verb: "delete", where: {} }]));
    if (byName.size > 0) Object.assign(wipe, { accesses: [...byName.values()], applied: wipe.applied ?? wipe.replied });
  }
}
