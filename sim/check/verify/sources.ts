/**
 * Who wrote what operations on registers saw, for whoever replays causal levels and PRAM: their values tell it, and where several
 * may have written them a witness does.
 */
import type { Operation } from "../history.ts";
import { foundBy, type Model, writtenBy } from "../models/model.ts";
import type { Verdict } from "../verdict.ts";
import { addTo } from "../../data/maps.ts";

/** What an operation did to a register. */
export interface Deed {
  readonly operation: Operation;
  readonly part: string;
  /** The value that it wrote, or may have. */
  readonly written: string | undefined;
  /** The value that it saw; of a comparison that was false it is only known what it was not. */
  readonly seen: string | undefined;
  readonly unseen: string | undefined;
}

/** In place of a deed: what was there at first. */
export const INITIAL = "initial";
export type Source = Deed | typeof INITIAL;

export class Deeds {
  readonly all: readonly Deed[];
  readonly #initial: string | undefined;
  readonly #writers = new Map<string, Deed[]>();

  constructor(operations: readonly Operation[], model: Model) {
    this.#initial = model.initial;
    this.all = operations.flatMap((operation): Deed[] => {
      const does = model.access?.(operation);
      if (does === undefined) return [];
      return [{ operation, part: model.part(operation), written: writtenBy(does), seen: foundBy(does), unseen: does.type === "mismatch" ? does.expected : undefined }];
    });
    for (const deed of this.all) {
      if (deed.written !== undefined) addTo(this.#writers, `${deed.part}\u0000${deed.written}`, deed);
    }
  }

  /** Whether it looked at something that another value may have been. Who did not find what never was there may have found anything. */
  looked({ part, seen, unseen }: Deed): boolean {
    return seen !== undefined || (unseen !== undefined && this.#writtenBy(part, unseen).length > 0);
  }

  /** All whose value it may have seen. */
  sourcesOf({ part, seen, unseen }: Deed): readonly Source[] {
    if (seen !== undefined) return this.#writtenBy(part, seen);
    const others = this.all.filter((deed) => deed.part === part && deed.written !== undefined && deed.written !== unseen);
    return unseen === this.#initial ? others : [INITIAL, ...others];
  }

  #writtenBy(part: string, value: string): readonly Source[] {
    const writers = this.#writers.get(`${part}\u0000${value}`) ?? [];
    return value === this.#initial ? [INITIAL, ...writers] : writers;
  }

  /**
   * By what certainly happened (it returned, or one of these saw what it wrote) whose value it saw; undefined where it saw nothing. Or
   * what is wrong, as a clause. `told`: of whom several may have written what they saw.
   */
  happened(told: Verdict["sources"] = []): Map<Deed, Source | undefined> | string {
    const at = new Map<number, Source>([[-1, INITIAL], ...this.all.map((deed) => [deed.operation.index, deed] as const)]);
    const given = new Map(told.map(([reader, writer]) => [reader, at.get(writer)]));
    const sources = new Map<Deed, Source | undefined>(this.all.filter(({ operation }) => operation.outcome !== "info").map((deed) => [deed, undefined]));
    for (const deed of sources.keys()) {
      if (!this.looked(deed)) continue;
      const { part, seen, unseen, operation: { index } } = deed;
      const source = given.get(index) ?? (seen === undefined ? undefined : only(this.#writtenBy(part, seen)));
      if (source === undefined) return `the witness does not say which write operation ${index} observed`;
      const value = source === INITIAL ? this.#initial : source.part === part ? source.written : undefined;
      if (value === undefined || value === unseen || value !== (seen ?? value)) return `operation ${index} did not return the value of the write that the witness gives it`;
      sources.set(deed, source);
      if (source !== INITIAL && !sources.has(source)) sources.set(source, undefined); // Grows while it is gone through.
    }
    return sources;
  }
}

const only = (sources: readonly Source[]): Source | undefined => (sources.length === 1 ? sources[0] : undefined);
