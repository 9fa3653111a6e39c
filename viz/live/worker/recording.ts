/**
 * Validates a recording, which comes from a link and so may contain anything. Each action may have only the fields
 * of its type, and must come more than `ACTION_NS` after the previous one.
 *
 * A recording is a live session as it is shared: the setup of each compared cluster (a "side"), and the user's actions.
 * A slot is a node's position. A setup's `takeover` is the time at which its scenario stops and the user takes control.
 */
import { MOST_NODES, MOST_SIDES, type Action, type Recording } from "../wire.ts";
import { LiveError, LONGEST_NS } from "./setup.ts";

/** The time that an action takes. A cluster applies it at the first instant within that time that has no event. */
export const ACTION_NS = 1000;
export const MOST_ACTIONS = 5000;

const isIndexBelow = (limit: number) => (value: unknown) =>
  Number.isInteger(value) && Number(value) >= 0 && Number(value) < limit;
const isText = (value: unknown): boolean => typeof value === "string";
const isNonNegativeInteger = isIndexBelow(Number.MAX_SAFE_INTEGER);
const isKey = (value: unknown): boolean => isText(value) && value !== "";
const optional = (isValid: (value: unknown) => boolean) => (value: unknown) => value === undefined || isValid(value);

/** For each type of action, a test for each of its fields. */
function validatorsOf(sides: number): {
  readonly [Type in Action["type"]]: { [field: string]: (value: any) => boolean };
} {
  const slot = isIndexBelow(MOST_NODES);
  const side = isIndexBelow(sides);
  const node = { slot };
  const message = {
    side,
    from: isText,
    to: isText,
    message: isText,
    nth: (nth: number) => isNonNegativeInteger(nth) && nth > 0,
  };
  return {
    crash: node,
    restart: node,
    pause: node,
    resume: node,
    wipe: node,
    skew: node,
    twin: node,
    call: {
      slot,
      f: isText,
      key: isKey,
      value: () => true,
      index: optional(isNonNegativeInteger),
      client: optional(isText),
    },
    cut: { slot, peer: slot },
    reconnect: { slot, peer: slot },
    client: { client: isText, fault: (fault) => ["crash", "restart", "pause", "resume"].includes(fault) },
    heal: {},
    partition: { groups: (groups) => Array.isArray(groups) && groups.length <= MOST_NODES && groups.every(slot) },
    fire: { side, slot, timer: isText, key: isText },
    drop: message,
    delay: message,
  };
}

/** Throws a LiveError if the recording is invalid. The setups are validated in full only when they are parsed. */
export function checkRecording(recording: Recording): void {
  const { setups, actions, now = 0, key } = Object(recording);
  const damaged = new LiveError("the session in this link is damaged, or comes from a newer version");
  if (!Array.isArray(setups) || !Array.isArray(actions)) throw damaged;
  if (actions.length > MOST_ACTIONS || !isNonNegativeInteger(now)) throw damaged;
  if (setups.length === 0 || setups.length > MOST_SIDES) {
    throw new LiveError(`a live session has 1 to ${MOST_SIDES} protocols, not ${setups.length}`);
  }

  const isValidTakeover = optional(isIndexBelow(Infinity));
  if (!setups.every((setup) => isText(setup?.protocol) && isValidTakeover(setup.takeover))) throw damaged;
  if (!optional(isKey)(key)) throw damaged;

  // A session that continues a scenario may last longer, by the time until the takeover.
  const continuesScenario = setups.some(({ takeover }) => takeover !== undefined);
  if (!continuesScenario && Math.max(now, actions.at(-1)?.at ?? 0) > LONGEST_NS) throw damaged;

  const validatorsByType = new Map(Object.entries(validatorsOf(setups.length)));
  let earliest = ACTION_NS;
  for (const action of actions) {
    const { type, at, ...rest } = Object(action);
    const validators = validatorsByType.get(type);
    if (validators === undefined || !isNonNegativeInteger(at) || at <= earliest) throw damaged;
    const isValidField = (name: string): boolean => Object.hasOwn(validators, name) && validators[name]!(rest[name]);
    // Both sets of keys are tested, which rejects missing fields as well as unknown ones.
    if (!Object.keys({ ...validators, ...rest }).every(isValidField)) throw damaged;
    earliest = at + ACTION_NS;
  }
}
