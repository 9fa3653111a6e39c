/**
 * Replays the pass of a session guarantee: an order of all writes for each session, or one for several. It keeps the order in which each
 * session wrote, or real time; by writes follow reads what a session wrote comes after what it had seen. Nobody saw what stands before
 * something that its session was obliged to; of read your writes each read may have an order of its own. It shares the models with the
 * checkers, and nothing else.
 */
import type { Operation } from "../history.ts";
import type { Model } from "../models/model.ts";
import type { LegalOrder, Verdict } from "../verdict.ts";
import { type Asked, isLesser, type Owed, versionSeen } from "./duties.ts";
import { type Deed, Deeds, INITIAL } from "./sources.ts";
import type { Verification } from "./verify.ts";
import { addTo } from "../../data/maps.ts";

/** `operations`: the list that the verdict's positions refer to. */
export function verifySession({ witness = [], sources }: Verdict, asked: Asked, operations: readonly Operation[], model: Model): Verification {
  const replay = new Replay(asked, new Deeds(operations, model), model, new Map(sources));
  const why = replay.unseen ?? replay.flaw(witness);
  return why === undefined ? { outcome: "verified", why: "each session has a write order that satisfies the guarantee" } : { outcome: "wrong", why };
}

type Places = ReadonlyMap<Deed, number>;

class Replay {
  /** What is wrong with who saw what, as a clause. */
  readonly unseen: string | undefined;
  readonly #asked: Asked;
  readonly #model: Model;
  readonly #writes: readonly Deed[];
  /** By reader: whose write it saw; undefined: what was there at first. */
  readonly #saw = new Map<Deed, Deed | undefined>();
  /** By client: what happened in its session, each deed once as it began and once as it returned. */
  readonly #events = new Map<string, { readonly at: number; readonly deed: Deed; readonly isEnd: boolean }[]>();
  readonly #ended = new Map<string, Deed[]>();

  constructor(asked: Asked, deeds: Deeds, model: Model, told: ReadonlyMap<number, number>) {
    [this.#asked, this.#model] = [asked, model];
    const at = new Map(deeds.all.map((deed) => [deed.operation.index, deed]));
    for (const deed of deeds.all) {
      const { client, index, invoked, returned, outcome } = deed.operation;
      addTo(this.#events, client, { at: invoked, deed, isEnd: false });
      if (outcome === "info") continue;
      addTo(this.#events, client, { at: returned, deed, isEnd: true });
      if (!deeds.looked(deed)) continue;
      const all = deeds.sourcesOf(deed);
      const named = told.get(index);
      const source = all.length === 1 ? all[0] : named === -1 ? INITIAL : at.get(named ?? -1);
      if (source === undefined || !all.includes(source) || (asked.isTimed && source !== INITIAL && source.operation.invoked > returned)) this.unseen ??= `operation ${index} cannot have observed the write that the witness gives it`;
      this.#saw.set(deed, source === INITIAL ? undefined : source);
    }
    this.#writes = deeds.all.filter(({ written }) => written !== undefined);
    for (const [client, events] of this.#events) {
      events.sort((a, b) => a.at - b.at);
      this.#ended.set(client, events.flatMap(({ deed, isEnd }) => (isEnd ? [deed] : [])));
    }
  }

  flaw(witness: readonly LegalOrder[]): string | undefined {
    const orders = new Map<string, (Places | string)[]>();
    for (const { part, order } of witness) addTo(orders, part, this.#placesIn(order));
    for (const client of this.#events.keys()) {
      const old: Set<Deed>[] = [];
      for (const places of orders.get(client) ?? orders.get("") ?? [this.#placesIn([])]) {
        if (typeof places === "string") return places;
        old.push(this.#behind(client, places));
      }
      const [first] = this.#asked.isReadByRead ? [...old[0]!].filter((deed) => old.every((some) => some.has(deed))) : old.flatMap((some) => [...some]);
      if (first !== undefined) return `operation ${first.operation.index} observed a write older than one its session had to see`;
    }
    return undefined;
  }

  /** What is wrong with an order by itself, as a clause. */
  #placesIn(order: readonly number[]): Places | string {
    const place = new Map(order.map((index, at) => [index, at]));
    const places = new Map(this.#writes.flatMap((deed) => (place.has(deed.operation.index) ? [[deed, place.get(deed.operation.index)!] as const] : [])));
    const seen = new Set(this.#saw.values());
    const missing = this.#writes.find((deed) => !places.has(deed) && (deed.operation.outcome !== "info" || seen.has(deed)));
    if (missing !== undefined) return `the witness omits operation ${missing.operation.index}`;
    if (places.size < order.length) return "the witness includes an operation that is not a write, or includes a write twice";
    const { isByWrites, isPassedOn, isTimed, hasVersions } = this.#asked;
    // Monotonic reads leaves the order of a session's writes to the store, if that reports it.
    if (!isByWrites && !isPassedOn && !isTimed && hasVersions) return places;
    const latest = new Map<string, number>();
    for (const deed of [...places.keys()].sort((a, b) => places.get(a)! - places.get(b)!)) {
      const { client, index, invoked, returned } = deed.operation;
      const whose = this.#asked.isTimed ? "" : client;
      if (returned < (latest.get(whose) ?? -1)) return `the witness orders operation ${index} after an operation that began after it completed`;
      latest.set(whose, Math.max(invoked, latest.get(whose) ?? -1));
    }
    if (!this.#asked.isPassedOn || this.#asked.isByWrites) return places;
    for (const events of this.#events.values()) {
      let seen = -1;
      for (const { deed, isEnd } of events) {
        const saw = places.get(this.#saw.get(deed)!) ?? -1;
        if (isEnd) seen = Math.max(seen, saw);
        else if (places.has(deed) && Math.max(seen, saw) >= places.get(deed)!) return `the witness orders operation ${deed.operation.index} before a write that its session had already observed`;
      }
    }
    return places;
  }

  /** Those of a session's reads that are older than they may be. */
  #behind(client: string, places: Places): Set<Deed> {
    const { isByWrites, isPassedOn } = this.#asked;
    const [own, others, heard] = [new Map<string, Owed>(), new Map<string, Owed>(), new Map<string, number>()];
    const behind = new Set<Deed>();
    const hear = (first: Deed | undefined): void => {
      const todo = [first];
      while (todo.length > 0) {
        const write = todo.pop();
        if (write === undefined) continue;
        const ended = this.#ended.get(write.operation.client)!;
        let next = heard.get(write.operation.client) ?? 0;
        for (; next < ended.length && ended[next]!.operation.returned < write.operation.invoked; next++) {
          this.#owe(others, ended[next]!, places);
          if (!isByWrites) todo.push(this.#saw.get(ended[next]!));
        }
        heard.set(write.operation.client, next);
      }
    };
    for (const { deed, isEnd } of this.#events.get(client)!) {
      if (isEnd) {
        this.#owe(own, deed, places);
        if (isPassedOn) hear(this.#saw.get(deed));
      } else if (this.#saw.has(deed)) {
        const saw = this.#saw.get(deed);
        const place = places.get(saw!) ?? -1;
        const version = this.#asked.hasVersions ? versionSeen(deed.operation, saw?.operation, this.#model) : undefined;
        const isOld = (owed: Owed | undefined): boolean => owed !== undefined && (place < owed.place || isLesser(version, owed.version));
        // An order in which a comparison stands before what it found explains nothing.
        if (deed.written !== undefined && place >= places.get(deed)!) return new Set([deed, ...this.#saw.keys()]);
        if (isPassedOn ? isOld(others.get(deed.part)) || (deed.written !== undefined && isOld(own.get(deed.part))) : isOld(own.get(deed.part))) behind.add(deed);
      }
    }
    return behind;
  }

  #owe(owed: Map<string, Owed>, by: Deed, places: Places): void {
    const { isByWrites, hasVersions } = this.#asked;
    const write = isByWrites ? by : this.#saw.get(by);
    if (write?.written === undefined) return;
    const version = hasVersions ? (isByWrites ? by.operation.version : versionSeen(by.operation, write.operation, this.#model)) : undefined;
    const before = owed.get(by.part);
    const isNewer = before?.version === undefined || isLesser(before.version, version);
    owed.set(by.part, { place: Math.max(places.get(write)!, before?.place ?? -1), version: isNewer ? (version ?? before?.version) : before.version });
  }
}
