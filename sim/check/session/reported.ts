/** The versions that a protocol reported of what sessions wrote and saw, as long as they make sense. */
import { increment } from "../../data/maps.ts";
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import { FIRST } from "../order/sights.ts";
import { versionText, type Version, VERSIONS } from "../version.ts";

/** What a verdict says that it stands on where it does not use versions, because they make no sense. */
const CONTRADICTED = {
  oneForTwo: "client observations only, because the protocol reported one version for two values",
  twoForOne: "client observations only, because the protocol reported two versions for one value",
};

export class Reported {
  /** What the order of values is known by beside what clients saw; undefined where the protocol reports nothing. */
  readonly basis: string | undefined;
  readonly #operations: readonly Operation[];
  readonly #model: Model;

  constructor(operations: readonly Operation[], model: Model) {
    [this.#operations, this.#model] = [operations, model];
    this.basis = operations.some(({ version }) => version !== undefined) ? this.#weigh() : undefined;
  }

  /** Whether the protocol reports versions; none of a part for two values, nor two for a value that was written once. */
  #weigh(): string | undefined {
    const writers = new Map<string, number>();
    const written = ({ type, value }: { readonly type: string; readonly value: string }, part: string): string | undefined => (type === "read" ? undefined : `${part}\u0000${value}`);
    const told = this.#operations.flatMap((operation) => {
      const does = this.#model.access?.(operation);
      return does === undefined || does.type === "mismatch" ? [] : [{ does, part: this.#model.part(operation), version: operation.version }];
    });
    for (const { does, part } of told) {
      const place = written(does, part);
      if (place !== undefined) increment(writers, place);
    }
    const values = new Map<string, string>();
    const versions = new Map<string, string>();
    for (const { does, part, version } of told) {
      if (version === undefined) continue;
      const [text, place] = [versionText(version), `${part}\u0000${does.value}`];
      const known = values.get(`${part}\u0000${text}`);
      if ((known ?? does.value) !== does.value) return CONTRADICTED.oneForTwo;
      values.set(`${part}\u0000${text}`, does.value);
      if (does.value === this.#model.initial || writers.get(place) !== 1) continue;
      if ((versions.get(place) ?? text) !== text) return CONTRADICTED.twoForOne;
      versions.set(place, text);
    }
    return values.size === 0 ? undefined : VERSIONS;
  }

  /** Whether every read of a written value has a version, so that the versions alone show if one goes back. */
  get coversAllReads(): boolean {
    return this.basis === VERSIONS && this.#operations.every((operation) => {
      const does = this.#model.access?.(operation);
      return does?.type !== "read" || does.value === this.#model.initial || operation.version !== undefined;
    });
  }

  /** Of what an operation wrote. */
  written(operation: number): Version | undefined {
    return this.basis === VERSIONS ? this.#operations[operation]!.version : undefined;
  }

  /** A read is reported with the version of what it saw, a comparison with that of what it wrote: of what it found, whoever wrote that says it. */
  seen(reader: number, write: number): Version | undefined {
    if (this.basis !== VERSIONS || write === FIRST) return undefined;
    const operation = this.#operations[reader]!;
    const isRead = this.#model.access!(operation)!.type === "read";
    return (isRead ? operation.version : undefined) ?? this.#operations[write]!.version;
  }
}
