/**
 * Which values of a stack were taken by pops that never returned: those that lay on what was seen or taken later, each as late as
 * that allows. In a given order of what else happened this is known for all; whatever the order, a value lay on another if it was pushed
 * when that was certainly there.
 */
import type { Operation } from "../history.ts";
import { type Contents, type Held, spanOf } from "./held.ts";
import { bisect } from "../../data/bisect.ts";

/** The pushes of values that nobody is known to have taken, and that cannot stay in an order like this one, the most urgent first. */
export function leavingIn(order: readonly Operation[], { held }: Contents): readonly Operation[] {
  const stayed = held.filter(({ remove }) => remove === undefined);
  // What nobody saw is best pushed where nothing below it is touched for the longest time.
  const loose = new Set(stayed.filter(({ looks }) => looks.length === 0).map(({ add }) => add));
  const owners = new Map(held.flatMap((one) => [one.add, ...touching(one)].map((operation) => [operation, one.add])));
  const others = order.filter((operation) => !loose.has(operation) && (operation.outcome !== "info" || owners.has(operation)));
  const touched = touchedAfter(others.map((operation) => owners.get(operation)), others);
  const windows = new Windows(others);
  const placeOf = new Map(others.map((operation, place) => [operation, place]));
  const leaving = stayed.map(({ add }) => {
    const places = loose.has(add) ? windows.placesFor(add) : [placeOf.get(add)!];
    return { add, by: places.reduce((latest, place) => Math.max(latest, touched[place]!), 0) };
  });
  return leaving.filter(({ by }) => by < others.length).sort((a, b) => a.by - b.by).map(({ add }) => add);
}

/** Whether more values must have left by some time, whatever the order, than there were pops that never returned. */
export function areTooMany({ held, empties, open }: Contents): boolean {
  const touches = held.flatMap((one) => touching(one).map((operation) => ({ operation, since: spanOf(one).firstReturn })));
  for (const operation of empties) touches.push({ operation, since: -Infinity });
  touches.sort((a, b) => a.operation.returned - b.operation.returned);
  const left = held.filter(({ remove }) => remove === undefined).flatMap(({ add }) => touches.find(({ operation, since }) => since < add.invoked && operation.invoked > add.returned)?.operation.returned ?? []);
  const pops = open.map(({ invoked }) => invoked).sort((a, b) => a - b);
  return left.sort((a, b) => a - b).some((by, place) => by < (pops[place] ?? Infinity));
}

function touching({ looks, remove }: Held): Operation[] {
  return remove === undefined ? [...looks] : [...looks, remove];
}

/** By place between operations: the next one that touches what lies there. What found the stack empty, and has no owner, touches everything. */
function touchedAfter(owners: readonly (Operation | undefined)[], order: readonly Operation[]): Int32Array {
  const touched = new Int32Array(order.length + 1).fill(order.length);
  const pushedAt = new Map<Operation | undefined, number>([[undefined, -1]]);
  const waiting: number[] = [];
  for (const [place, operation] of order.entries()) {
    waiting.push(place);
    if (operation === owners[place]) pushedAt.set(operation, place);
    const since = pushedAt.get(owners[place])!;
    while (waiting.length > 0 && waiting.at(-1)! > since) touched[waiting.pop()!] = place;
  }
  return touched;
}

/** Between which operations of an order another one can stand. */
class Windows {
  readonly #lastInvoked: Float64Array;
  readonly #firstReturn: Float64Array;

  constructor(order: readonly Operation[]) {
    this.#lastInvoked = new Float64Array(order.length + 1).fill(-Infinity);
    this.#firstReturn = new Float64Array(order.length + 1).fill(Infinity);
    order.forEach(({ invoked }, place) => (this.#lastInvoked[place + 1] = Math.max(this.#lastInvoked[place]!, invoked)));
    for (let place = order.length - 1; place >= 0; place--) this.#firstReturn[place] = Math.min(this.#firstReturn[place + 1]!, order[place]!.returned);
  }

  placesFor({ invoked, returned }: Operation): number[] {
    const low = bisect(0, this.#firstReturn.length - 1, (at) => this.#firstReturn[at]! < invoked);
    const places: number[] = [];
    for (let place = low; place < this.#lastInvoked.length && this.#lastInvoked[place]! < returned; place++) places.push(place);
    return places;
  }
}
