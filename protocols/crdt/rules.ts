/** Makes a data type's functions the rules of a protocol, which the replication code calls and mutants can replace. */
import type { Value } from "../../sim/protocol.ts";
import { hasGap, knownTo } from "./deltas.ts";
import { isDeliverable, isDelivered } from "./operations.ts";
import { nextTime, save } from "./requests.ts";
import { isFreshEnough } from "./sessions.ts";
import type { Rules } from "./state.ts";
import type { Asked, DataType, Figure } from "./type.ts";

export function rulesOf(type: DataType): Rules {
  const { whole, figure, dots } = type;
  return {
    initial: frozen(type.initial),
    value: type.value,
    mutate: type.mutate ?? unsupported,
    join: type.join ?? unsupported,
    ...(dots !== undefined && { dots }),
    prepare: type.prepare ?? unsupported,
    effect: type.effect ?? unsupported,
    aim: type.aim ?? asGiven,
    refuse: type.refuse ?? nothing,
    share: type.share ?? nothing,
    objectOf: (key) => whole ?? key,
    measure: figure === undefined ? nothing : measureRuleOf(figure),

    // The rules below are the same for every type.
    identity: (node, incarnation) => `${node}.${incarnation}`,
    save,
    nextTime,
    isFreshEnough,
    knownTo,
    hasGap,
    isDelivered,
    isDeliverable,
  };
}

function measureRuleOf(figure: Figure<unknown>): Rules["measure"] {
  const { event, field } = eventFieldOf(figure);
  return (payload, ctx) => ctx.emit(event, { [field]: figure.of(payload) });
}

/** A type's metric, such as `text.pieces`, is measured from the field `pieces` of the event `text.read`. */
export function eventFieldOf({ name }: Figure<unknown>): { readonly event: string; readonly field: string } {
  const [object, field] = name.split(".") as [string, string];
  return { event: `${object}.read`, field };
}

/** Stands in for the functions of a form of replication, by state or by operation, that the type does not have. */
const unsupported = (): never => {
  throw new Error("this type does not have that form");
};

const nothing = (): undefined => undefined;

const asGiven = (_: unknown, { value }: Asked): Value => value;

/** Freezes the initial payload deeply, because all nodes and all runs share it. */
function frozen<Payload>(payload: Payload): Payload {
  if (typeof payload === "object" && payload !== null) Object.values(payload).forEach(frozen);
  return Object.freeze(payload);
}
