/** Where precedences of writes run in a circle, so that a session has no order for what it saw. */
import { circleIn } from "../order/past.ts";
import type { SessionOrder } from "../order/sessions.ts";
import type { Sight } from "./seen.ts";
import { type Conflict, operationsOf, type Precedence, sightsOf } from "./walk.ts";
import { addTo } from "../../data/maps.ts";

/** By write, those that come right before it. */
export function edgesOf(precedences: readonly Precedence[]): { to(number: number): readonly number[] } {
  const before = new Map<number, number[]>();
  for (const { first, second } of precedences) addTo(before, second, first);
  return { to: (number) => before.get(number) ?? [] };
}

/** A short one, told by all that it takes. `kept`: what every order keeps; `followed`: the write that somebody saw, where that is among it. */
export function conflictIn(kept: Pick<SessionOrder, "size" | "before">, precedences: readonly Precedence[], followed: (reader: number) => number | undefined): Conflict {
  const circle = circleIn(kept, edgesOf(precedences));
  const involved = new Set<number>();
  const sights: Sight[] = [];
  let last = -1;
  circle.forEach((first, at) => {
    const second = circle[(at + 1) % circle.length]!;
    const found = kept.before[second]!.includes(first) ? undefined : precedences.find((one) => one.first === first && one.second === second);
    const reader = found?.reader ?? (followed(second) === first ? second : undefined);
    if (reader === undefined) return;
    const duty = found?.duty;
    last = Math.max(last, reader);
    for (const number of [...(duty === undefined ? [] : operationsOf(duty)), reader]) involved.add(number);
    sights.push([reader, duty === undefined ? first : second], ...(duty === undefined ? [] : sightsOf(duty)));
  });
  involved.delete(last);
  return { reader: last, involved: [...[...involved].sort((a, b) => a - b), last], sights };
}
