/** Reads a document by its description: values in ready units, defaults filled in, and every mistake noted with its place. */
import type { Diagnostic, Message } from "./diagnostics.ts";
import { InputError } from "./diagnostics.ts";
import { MOST_VALUES, tooMany, type ScenarioDocument } from "./document.ts";
import type { QuantityError } from "../values/quantities.ts";
import type { FieldsShape, FileShape, ShapeOf } from "./shape.ts";
import type { Spot } from "./spot.ts";
import { extent, isEmpty, textStart } from "./spot.ts";
import type { Preset } from "../../protocol.ts";
import type { Relatives } from "../protocol/relatives.ts";
import { defaultsIn, type Defaults } from "../versions/defaults.ts";
import { isBefore } from "../versions/release.ts";

/** One reader for each shape: the value that is held, or undefined where it is wrong, which it has noted. */
export type Readers = { readonly [Type in FileShape["type"]]: (shape: ShapeOf<Type>, spot: Spot, reader: Reader) => unknown };

/** A name, a zone or a count in a selector, to be held against the nodes once those are known. */
export interface Selected {
  readonly spot: Spot;
  readonly name?: string;
  readonly zone?: string;
  readonly count?: number;
  readonly part?: string;
  readonly role?: string;
}

/** An error under one of these keys would leave a check unevaluated, so no release is excused from it. */
const NAMES_CHECKS = /^(expect|invariants|sometimes|guarantees)\b/;

export class Reader {
  readonly document: ScenarioDocument;
  readonly diagnostics: Diagnostic[] = [];
  /** Shown in the report of the run; they do not reject the scenario. */
  readonly warnings: string[] = [];
  /** The release that wrote the scenario, or undefined if a user did. */
  readonly release: string | undefined;
  /** The input errors that are only warnings, because they are newer than that release. */
  readonly excused: string[] = [];
  readonly selected: Selected[] = [];
  /** The metrics that the file names, to be checked against its slices once those are known. */
  readonly metrics: { readonly spot: Spot; readonly name: string }[] = [];
  /** The zone of each node; none where nodes stand in no zones. */
  readonly zones: string[] = [];
  /** For suggestions: the shape of the whole scenario, and the protocols that model a real system. */
  format: { readonly root: FieldsShape; resembling(system: string): string[]; readonly preset?: Preset;
    readonly protocolName?: string | undefined; readonly relatives?: Relatives } | undefined;
  readonly #readers: Readers;
  readonly #values = new Map<string, Spot>();
  readonly #keys = new Map<string, Spot>();
  #count = 0;

  constructor(document: ScenarioDocument, readers: Readers, release?: string) {
    this.release = release;
    this.document = document;
    this.#readers = readers;
  }

  /** Those of the file's version. */
  get defaults(): Defaults {
    return defaultsIn(this.document);
  }

  /** Returns a function that forgets what has been noted since. */
  checkpoint(): () => void {
    const lists: unknown[][] = [this.diagnostics, this.warnings, this.excused, this.selected, this.metrics, this.zones];
    const saved = lists.map((list) => [...list]);
    return () => lists.forEach((list, at) => list.splice(0, list.length, ...saved[at]!));
  }

  /** The value by its shape, or undefined where it is wrong, which is then noted. */
  read(shape: FileShape, spot: Spot): unknown {
    // A pin counts as one value. Shrinking that stops early leaves thousands.
    if (!/^timing\.\d+\.\w+$/.test(spot.path)) this.#count += 1;
    if (this.#count > MOST_VALUES) {
      throw new InputError([tooMany(spot.source)]);
    }
    this.#values.set(spot.path, spot);
    const read = this.#readers[shape.type] as (shape: FileShape, spot: Spot, reader: Reader) => unknown;
    return read(shape, spot, this);
  }

  root(): Spot {
    return { node: this.document.resolve(this.document.root), source: this.document.source, path: "", where: "" };
  }

  /** The spot of a child: of a map by its key, of a list by its position. */
  below(parent: Spot, node: unknown, name: string | number): Spot {
    const source = this.document.originOf(node) ?? parent.source;
    const path = parent.path === "" ? String(name) : `${parent.path}.${name}`;
    const where = typeof name === "number" ? parent.where : parent.where === "" ? name : `${parent.where}.${name}`;
    return { node: this.document.resolve(node), source, path, where };
  }

  noteKey(path: string, key: Spot): void {
    this.#keys.set(path, key);
  }

  /** Where the value at a path stands in the text, if it is there. */
  at(path: string): Spot | undefined {
    return this.#values.get(path);
  }

  /** Where the key that leads to a path stands, if it is there. */
  keyAt(path: string): Spot | undefined {
    return this.#keys.get(path);
  }

  /** The first of some paths that stands in the text, else the root: where to report what concerns them all. */
  spotOf(...paths: readonly string[]): Spot {
    for (const path of paths) {
      const spot = this.#values.get(path);
      if (spot !== undefined) return spot;
    }
    return this.root();
  }

  /** Notes a mistake at a spot. */
  report(spot: Spot, message: Message, hint?: string): undefined {
    let at = spot;
    let [from, to] = extent(spot.node);
    const key = this.#keys.get(spot.path);
    // Where there is nothing to point to, its key stands for it.
    if (from === to && key !== undefined) [at, [from, to]] = [key, extent(key.node)];
    const diagnostic = at.source.diagnostic(from, to, message, hint);
    this.diagnostics.push(isEmpty(spot) ? { ...diagnostic, lacksValue: true } : diagnostic);
    return undefined;
  }

  /**
   * Notes an input error that the release 0.`minor` added. What an earlier release wrote must still open, so there it
   * is a warning, and the caller must leave the scenario fit to run. Use this for every new error of a scenario that
   * used to run.
   */
  reportSince(minor: number, spot: Spot, message: string, hint?: string): undefined {
    if (!isBefore(this.release, minor) || NAMES_CHECKS.test(spot.path)) return this.report(spot, message, hint);

    this.excused.push(`${message} (an input error since 0.${minor}, but ${this.release} wrote this scenario)`);
    return undefined;
  }

  /** Notes a mistake in a part of a spot's text. */
  reportPart(spot: Spot, error: QuantityError): undefined {
    const start = textStart(spot);
    if (start === undefined) return this.report(spot, error.message, error.hint);
    this.diagnostics.push(spot.source.diagnostic(start + error.at, start + error.at + error.length, error.said, error.hint));
    return undefined;
  }
}
