/** A statement that empties a database or a table names no key or row, but deletes what earlier statements wrote. */
import { writesOf, type Exchange, type Work } from "../../../explain/data/exchange.ts";

const isWipe = ({ protocol, text, reply }: Exchange): boolean =>
  reply !== undefined &&
  reply.type !== "error" &&
  (protocol === "redis"
    ? /^FLUSH(ALL|DB)\b/i.test(text)
    : protocol === "sql" && /^\s*(truncate|drop table)\b/i.test(text));

export function resolveWipes(works: readonly Work[]): void {
  const all = works.flatMap(({ exchanges }) => exchanges);
  for (const wipe of all.filter(isWipe)) {
    const words = wipe.text.toLowerCase().split(/\W+/);
    const written = all
      .flatMap((one) => (one.server === wipe.server && one.order < wipe.order ? writesOf(one) : []))
      .filter(({ name }) => wipe.protocol === "redis" || words.includes(name.toLowerCase()));
    const byName = new Map(written.map(({ store, name }) => [name, { store, name, verb: "delete", where: {} }]));
    if (byName.size > 0) Object.assign(wipe, { accesses: [...byName.values()], applied: wipe.applied ?? wipe.replied });
  }
}
