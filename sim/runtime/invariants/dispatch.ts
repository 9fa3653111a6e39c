/** Calls the right hook of an invariant. The simulator and the explorer share it, so that both check the same thing. */
import { countingFromEnd } from "../../data/log.ts";
import type { Breach, Invariant, NodeId, Reply, Request, View } from "../../protocol.ts";
import { isUsersCheck } from "../../protocol/invariants/check-record.ts";
import { readsBeforeThrow } from "../../protocol/invariants/define-invariant.ts";
import { isNoTime } from "../../protocol/invariants/no-time.ts";
import { isForbidden } from "../forbidden.ts";
import { thrownInWords } from "../thrown.ts";

/** What an invariant is called for. */
export type Occasion =
  | { readonly type: "change" | "clientChange" | "end" }
  | { readonly type: "reply"; readonly request: Request; readonly reply: Reply }
  | { readonly type: "event"; readonly event: string; readonly fields: unknown };

function callHookFor(
  invariant: Invariant,
  memory: unknown,
  node: NodeId | undefined,
  occasion: Occasion,
  view: View<unknown>,
): Breach | undefined {
  if (node === undefined) return invariant.onEnd?.(memory, view);
  if (occasion.type === "reply") return invariant.onReply?.(memory, node, occasion.request, occasion.reply, view);
  if (occasion.type === "event") return invariant.onEvent?.[occasion.event]?.(memory, node, occasion.fields, view);
  if (occasion.type === "clientChange") return invariant.onClientChange?.(memory, node, view);
  return invariant.onChange?.(memory, node, view);
}

/** Calls the hook for the occasion. `node` is undefined at the end of a run. Returns the violation, if there is one. */
export const callHook: typeof callHookFor = (invariant, memory, node, occasion, view) => {
  // In a user's invariant, `log.at(-1)` counts from the end. A bundled one may run a user's handlers or merge
  // functions, in which `Log.at` must keep its usual meaning.
  if (!isUsersCheck(invariant)) return callHookFor(invariant, memory, node, occasion, view);
  return countingFromEnd(() => callHookFor(invariant, memory, node, occasion, view));
};

/** An exception is a violation, unless it is a ForbiddenError or comes from `noTime`. */
export const dispatch: typeof callHook = (invariant, memory, node, occasion, view) => {
  try {
    return callHook(invariant, memory, node, occasion, view);
  } catch (error) {
    return breachOf(error, invariant.name, node);
  }
};

type Evaluate = (memory: any, node: NodeId | undefined, occasion: Occasion, view: View<any>) => Breach | undefined;

/** The inverse of `callHook`: for each hook of `model`, one that calls `evaluate`. */
export function hooksCalling(evaluate: Evaluate, model: Partial<Invariant>): Partial<Invariant> {
  const hooks: Required<Pick<Invariant, (typeof HOOKS)[keyof typeof HOOKS]>> = {
    onChange: (memory, node, view) => evaluate(memory, node, { type: "change" }, view),
    onClientChange: (memory, node, view) => evaluate(memory, node, { type: "clientChange" }, view),
    onReply: (memory, node, request, reply, view) => evaluate(memory, node, { type: "reply", request, reply }, view),
    onEnd: (memory, view) => evaluate(memory, undefined, { type: "end" }, view),
  };
  const onEvent: Record<string, NonNullable<Invariant["onEvent"]>[string]> = {};
  for (const event of Object.keys(model.onEvent ?? {})) {
    onEvent[event] = (memory, node, fields, view) => evaluate(memory, node, { type: "event", event, fields }, view);
  }
  return { ...Object.fromEntries(Object.entries(hooks).filter(([hook]) => Reflect.get(model, hook))), onEvent };
}

const HOOKS = { change: "onChange", clientChange: "onClientChange", reply: "onReply", end: "onEnd" } as const;

export const hasHook = (invariant: Invariant, occasion: Occasion): boolean =>
  (occasion.type === "event" ? invariant.onEvent?.[occasion.event] : invariant[HOOKS[occasion.type]]) !== undefined;

/** The violation for an error that the invariant `name` threw. Rethrows the errors that are not violations. */
export function breachOf(error: unknown, name: string, node: NodeId | undefined): Breach {
  if (isForbidden(error) || isNoTime(error)) throw error;
  const reads = readsBeforeThrow.get(error as object);
  const message = `${name} threw ${thrownInWords(error)}${reads === undefined ? "" : `; ${reads}`}`;
  return { message, nodes: node === undefined ? [] : [node] };
}
