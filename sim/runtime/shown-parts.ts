import { outside } from "../protocol/parts.ts";
import type { Observable, State } from "./snapshot.ts";

/** What the protocol or one of its parts (a nested protocol) exposes. A part's field is named `part/field`. */
interface Section {
  readonly actor: Pick<Observable, "show">;
  /** Undefined for the protocol itself. */
  readonly part: string | undefined;
  isStale: boolean;
  shown: State;
  /** The fields of `shown`, in order, and their names in the combined record. */
  fields: readonly string[];
  names: readonly string[];
}

/**
 * Combines what a protocol and its parts expose into one record. It is needed after every handler, so only the parts
 * that have run are inspected again, and the record keeps its layout while their fields stay the same.
 */
export class ShownParts {
  readonly #sections = new Map<string | undefined, Section>();
  #combined: State = {};

  constructor(actors: Iterable<readonly [part: string | undefined, actor: Section["actor"]]>) {
    for (const [part, actor] of actors) {
      this.#sections.set(part, { actor, part, isStale: true, shown: {}, fields: [], names: [] });
    }
  }

  /** A handler of the part is about to run. */
  invalidate(part: string): void {
    (this.#sections.get(part) as Section).isStale = true;
  }

  show(): State {
    if (this.#sections.size === 1) return (this.#sections.get(undefined) as Section).actor.show();
    for (const section of this.#sections.values()) {
      if (!section.isStale) continue;
      section.shown = section.actor.show();
      // `invalidate` is called only for parts, so the protocol's own section always stays stale.
      section.isStale = section.part === undefined;
      if (!this.#update(section)) this.#rebuild(section);
    }
    return { ...this.#combined };
  }

  /** Copies the section's values into the combined record. False if the names or the order of its fields changed. */
  #update({ shown, fields, names }: Section): boolean {
    let at = 0;
    for (const field in shown) {
      if (field !== fields[at]) return false;
      this.#combined[names[at++] as string] = shown[field];
    }
    return at === fields.length;
  }

  #rebuild(changed: Section): void {
    const { part } = changed;
    changed.fields = Object.keys(changed.shown);
    changed.names = changed.fields.map((field) => (part === undefined ? field : outside(part, field)));
    const layout = [...this.#sections.values()].flatMap(({ names }) => names.map((name) => [name, null]));
    // V8 stores a record that grew by computed keys as a slow dictionary, but not one that it parsed.
    this.#combined = JSON.parse(JSON.stringify(Object.fromEntries(layout))) as State;
    for (const section of this.#sections.values()) this.#update(section);
  }
}
