/** How a protocol accepts the configuration of the system that it models, by that system's names and values. */
import type { FileEntry } from "./preset.ts";

type Table<Item> = { readonly [name: string]: Item };

/** As a scenario file would have it, such as `"30s"`. */
type OptionValue = string | number | boolean;

export type PropertyReading =
  | {
      readonly value: OptionValue;
      /** A warning that follows the property's name: "is simulated as 1ms". */
      readonly note?: string;
      /** Values for other options, unless something else sets them. */
      readonly implies?: Table<OptionValue>;
    }
  /** The text is invalid. This says what is valid: "a whole number". */
  | { readonly expected: string };

export interface Property {
  readonly option: string;
  read(this: void, text: string): PropertyReading;
  /**
   * If several properties set one option, the highest rank wins. The default is 0, which is also the option's own rank.
   */
  readonly rank?: number;
}

/** Where a property is written. One name may mean different things to different programs. */
export interface PropertyContext {
  /** Empty for a property in the scenario or an override. */
  readonly file: string;
  /** All the names in that file, as written. */
  readonly names: readonly string[];
  /** An option's value as the scenario writes it. */
  option(this: void, name: string): unknown;
}

/** Properties are keys of `options`, or lines of the Java properties files that `options.properties` names. */
export interface Properties {
  /** Every other property causes a warning that names it. */
  readonly modelled: Table<Property>;
  /** For properties that are not modelled: what to do instead. */
  readonly alternatives?: Table<string>;
  /** For properties that describe the cluster: the option with which a scenario has accounted for them. */
  readonly coveredBy?: Table<string>;
  /** The property that a name means, where it may have a prefix or another spelling. */
  nameOf?(this: void, written: string, context: PropertyContext): string;
  /** If the program that reads a file with these `names` ignores this property: what to write instead. */
  misplaced?(this: void, name: string, names: readonly string[]): string | undefined;
  /** The property that an entry of a manifest or an environment sets, if any. */
  inEntry?(this: void, entry: FileEntry): string | undefined;
  /** In a file that parses as properties, `inEntry` and these `names` do not apply if this option is false. */
  readonly optOut?: { readonly option: string; readonly names: readonly string[] };
  /** Further warnings, from the names of all given properties. */
  warnings?(this: void, names: ReadonlySet<string>, isSet: (option: string) => boolean): readonly string[];
}
