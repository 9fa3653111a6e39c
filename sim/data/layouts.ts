type Plain = { [name: string]: unknown };

const MAX_LAYOUTS = 16;

/**
 * Builds records from lists of names and values. V8 stores a record that grew by computed keys as a slow dictionary,
 * but not a copy of a parsed one. So each list of names gets a parsed blank record, which is cached and copied.
 */
export class Layouts {
  readonly #known: { readonly names: readonly string[]; readonly blank: Plain }[] = [];

  recordOf(names: readonly string[], values: readonly unknown[]): Plain {
    const record = { ...this.#blankOf(names) };
    for (let at = 0; at < names.length; at += 1) record[names[at] as string] = values[at];
    return record;
  }

  #blankOf(names: readonly string[]): Plain {
    for (const known of this.#known) {
      if (known.names.length === names.length && known.names.every((name, at) => name === names[at])) {
        return known.blank;
      }
    }
    const blank = JSON.parse(JSON.stringify(Object.fromEntries(names.map((name) => [name, null])))) as Plain;
    this.#known.unshift({ names, blank });
    if (this.#known.length > MAX_LAYOUTS) this.#known.pop();
    return blank;
  }
}
