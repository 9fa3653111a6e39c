/** Checks a recording, which comes from a link. */
import { KEYS, MOST_SIDES, type Action, type Recording } from "../wire.ts";
import { LiveError, LONGEST_NS, MOST_NODES } from "./setup.ts";

/** The time that an action takes. A cluster applies it at the first instant within that time that has no event. */
export const ACTION_NS = 1000;
export const MOST_ACTIONS = 5000;

const isBelow = (limit: number) => (value: unknown) =>
  Number.isInteger(value) && Number(value) >= 0 && Number(value) < limit;
const isText = (value: unknown): boolean => typeof value === "string";
const isTime = isBelow(LONGEST_NS + 1);

function fieldsOf(sides: number): { readonly [Type in Action["type"]]: { [field: string]: (value: any) => boolean } } {
  const [slot, side] = [isBelow(MOST_NODES), isBelow(sides)];
  const [node, message] = [
    { slot },
    { side, from: isText, to: isText, message: isText, nth: (nth: number) => isTime(nth) && nth > 0 },
  ];
  return {
    crash: node,
    restart: node,
    pause: node,
    resume: node,
    wipe: node,
    skew: node,
    call: { slot, f: isText, key: (key) => KEYS.includes(key) },
    partition: { groups: (groups) => Array.isArray(groups) && groups.length <= MOST_NODES && groups.every(slot) },
    fire: { side, slot, timer: isText, key: isText },
    drop: message,
    delay: message,
  };
}

export function checkRecording(recording: Recording): void {
  const { setups, actions, now = 0 } = Object(recording);
  const damaged = new LiveError("the session in this link is damaged, or comes from a newer version");
  if (!Array.isArray(setups) || !Array.isArray(actions) || actions.length > MOST_ACTIONS || !isTime(now)) throw damaged;
  if (setups.length === 0 || setups.length > MOST_SIDES)
    throw new LiveError(`a live session has 1 to ${MOST_SIDES} protocols, not ${setups.length}`);
  if (!setups.every((setup) => isText(setup?.protocol))) throw damaged;
  const known = new Map(Object.entries(fieldsOf(setups.length)));
  let earliest = ACTION_NS;
  for (const action of actions) {
    const { type, at, ...rest } = Object(action);
    const fields = Object.entries(known.get(type) ?? {});
    if (fields.length === 0 || fields.length !== Object.keys(rest).length || !isTime(at) || at <= earliest)
      throw damaged;
    if (!fields.every(([name, isValid]) => isValid(rest[name]))) throw damaged;
    earliest = at + ACTION_NS;
  }
}
