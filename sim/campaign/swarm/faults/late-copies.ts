/**
 * A second copy of a rare message, such as a state transfer, arrives after later writes. A live sender would repair the
 * damage at once, so a node fails just before the copy arrives. Times are as in `patterns.ts`.
 */
import type { Fields } from "../data.ts";
import { anyTarget, crashOf, fault, type Stage } from "./patterns.ts";

const MAX_TYPES = 4;
/** If the types are not known: this many messages on each link, from when a node returns. */
const FIRST_MESSAGES = 8;
/** A round starts only if this much time remains. Much less would leave no time for the failover. */
const SHORTEST_ROUND = 1_800;

/** `rare` are the message types that a run without faults does not have; undefined if a guest's code chooses them. */
export function lateCopies(stage: Stage, rare: readonly string[] | undefined): Fields[] {
  const { dice, scene, from, until } = stage;
  const items: Fields[] = [];
  for (let at = from + dice.whole(0, 200); at + SHORTEST_ROUND < until;) {
    // An outage makes the rare messages occur.
    const [lagging, target] = dice.shuffle(scene.nodes) as [string, string];
    const back = at + dice.whole(200, 900);
    const failure = back + dice.whole(200, 600);
    const [release, end] = [failure + dice.whole(5, 60), failure + dice.whole(700, 1_400)];
    const victim = stage.leaders.length > 0 ? anyTarget(stage) : target;
    const filters =
      rare === undefined ? [{ count: FIRST_MESSAGES }] : dice.some(rare, MAX_TYPES).map((message) => ({ message }));
    const start = rare === undefined ? back : at;
    items.push(
      ...fault(stage, at, back - at, dice.pick([crashOf(lagging, dice), { isolate: lagging }])),
      ...filters.flatMap((filter) =>
        fault(stage, start, release - start, { clog: { from: "all", to: "all", ...filter, copy: true } }),
      ),
      // A partition would also stop the copies.
      ...fault(stage, failure, end - failure, dice.pick([{ crash: victim }, { pause: victim }])),
    );
    at = end + dice.whole(0, 300);
  }
  return items;
}
