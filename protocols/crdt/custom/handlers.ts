/**
 * The handlers of a user's CRDT (`defineCrdt`): `onUpdate` for a client's request, and `onFullState` for gossip. Both
 * check out the object's replica, change it, and check it in again, which saves its state and value in the node.
 *
 * A plain type's replica is just its state, which each update replaces. An encoded type's is a mutable document, such
 * as a library's, which cannot be part of a node's state. The node has a `Recipe` for it, and a cache keeps it open.
 *
 * A stepwise run replays a counterexample from the folder `bare`, and emits an event for each step.
 */
import { SortedMap, type Ctx, type NodeId, type Request, type Value } from "../../../sim/protocol.ts";
import { saveAttempt } from "../../consensus/index.ts";
import { contextOf as contextWith, covers, joinContexts, joinVectors, type Vector } from "../context.ts";
import { discoverPeer } from "../peers.ts";
import { isFreshEnough, tokenOf, redirectTarget } from "../sessions.ts";
import { boot, type Message, type Options, type Rules, type State, type Whole } from "../state.ts";
import { isEncoded, type Definition, type Positioned } from "./definition.ts";
import { openReplica, withoutBytes, type Replica, type Saved } from "./replica.ts";
import { applyUpdate, contextOf, stepwiseReadings, type Applied, type Intent } from "./update.ts";
import { show, updateText } from "./words.ts";

/** An object's payload. */
export interface Stored {
  readonly saved: Saved;
  /** The version vector of the updates that this object's state contains. */
  readonly seen: Vector;
}

/** How to rebuild an open document, including what its encoding omits, such as an undo stack. */
interface Recipe {
  /** The state that the document was opened with, and how many updates the node had made by then. */
  readonly loaded: Saved | null;
  readonly updates: number;
  /** The updates and merged states since, in order. */
  readonly inputs: readonly (Applied | Saved)[];
}

export interface CustomState extends State {
  /** The `now` of this node's last update. */
  clock: number;
  recipes: SortedMap<string, Recipe>;
}

export interface CustomOptions extends Options {
  readonly stepwise: boolean;
}

export type CustomCtx = Ctx<Message, "gossip", CustomOptions, Rules>;

export const bootCustom = (ctx: CustomCtx): CustomState => ({ ...boot(ctx), clock: 0, recipes: SortedMap.of() });

/**
 * Caches the open documents. If a simulation is forked, the first fork to use a document takes it, and the other
 * rebuilds it.
 */
const openDocuments = new WeakMap<Recipe, Replica>();

const storedIn = ({ objects }: CustomState, key: string): Stored | undefined => objects.get(key);
const ownUpdates = ({ context, replica }: CustomState): number => context.upTo[replica] ?? 0;

function recipeOf(state: CustomState, key: string): Recipe {
  const recorded = state.recipes.get(key);
  if (recorded !== undefined) return recorded;
  return { loaded: storedIn(state, key)?.saved ?? null, updates: ownUpdates(state), inputs: [] };
}

/** Takes the object's replica out of the cache, or rebuilds it from its recipe. */
function checkOut(type: Definition, state: CustomState, key: string): Replica {
  const recipe = recipeOf(state, key);
  const open = openDocuments.get(recipe);
  openDocuments.delete(recipe);
  if (open !== undefined) return open;
  const replica = openReplica(type, recipe.loaded ?? undefined, state.replica, recipe.updates);
  for (const input of recipe.inputs) {
    if ("f" in input) replica.update(input.f, input.value, contextOf(input));
    else replica.merge(input);
    // Repeat the original calls, because they may have side effects, such as committing a transaction.
    replica.save();
    replica.value();
  }
  return replica;
}

/** Stores the replica's state and value after it has applied `input`, and returns a document to the cache. */
function checkIn(
  type: Definition,
  state: CustomState,
  key: string,
  replica: Replica,
  input: Applied | Saved,
  seen: Vector,
): void {
  if (isEncoded(type)) {
    const before = recipeOf(state, key);
    const recipe = { ...before, inputs: [...before.inputs, input] };
    state.recipes = state.recipes.set(key, recipe);
    openDocuments.set(recipe, replica);
  }
  state.objects = state.objects.set(key, { saved: withoutBytes(replica.save()), seen });
  state.values = state.values.set(key, replica.value());
}

const isPositioned = (value: Value): value is Positioned =>
  value instanceof Object && "index" in value && "value" in value;

/** The update that a request asks for, with everything that it needs from the node. */
function intentOf(type: Definition, state: CustomState, { f, key, value, client }: Request, ctx: CustomCtx): Intent {
  const argument = isPositioned(value) ? value : { index: undefined, value: value ?? defaultArgument(type, ctx) };
  // The clock readings that the update may see.
  const readings = ctx.options.stepwise
    ? stepwiseReadings(state.clock, state.time)
    : [Math.max(ctx.now, state.clock + 1)];
  const saw = storedIn(state, key)?.seen ?? {};
  return { f, key, client, ...argument, replica: state.replica, nth: ownUpdates(state) + 1, saw, readings };
}

/** Generated clients send no value with some names, such as `delete`. */
function defaultArgument(type: Definition, ctx: CustomCtx): Value {
  const hasBundledSpec = typeof type.spec === "string";
  return hasBundledSpec ? null : ctx.pick([1, 2, 3]);
}

export function onUpdate(type: Definition, state: CustomState, request: Request, ctx: CustomCtx): void {
  if (!isFreshEnough(state, request, ctx)) {
    saveAttempt(ctx);
    return ctx.reply(request, { type: "redirect", to: redirectTarget(state, request, ctx.nodes) });
  }

  const { key } = request;
  const replica = checkOut(type, state, key);
  const pickBelow = (limit: number): number => (limit === 1 ? 0 : ctx.pick(Array.from({ length: limit }, (_, n) => n)));
  const update = applyUpdate(type, replica, intentOf(type, state, request, ctx), pickBelow);
  if (update === undefined) {
    saveAttempt(ctx);
    return ctx.reply(request, { type: "fail", error: "no-such-index" });
  }
  checkIn(type, state, key, replica, update, { ...update.saw, [update.replica]: update.nth });

  state.context = joinContexts(state.context, contextWith([update.dot]));
  state.latest = Object.freeze(update);
  state.clock = update.time;
  state.time = Math.max(state.time, update.time);

  if (ctx.options.stepwise) {
    ctx.emit("value.updated", { key, update: updateText(type, update), value: show(state.values.get(key)) });
  }
  ctx.persist();
  ctx.reply(request, { type: "ok", ...tokenOf(state, request, ctx) });
}

/** Merges a peer's state. An object with no new update is skipped, except in a stepwise run. */
export function onFullState(type: Definition, state: CustomState, message: Whole, from: NodeId, ctx: CustomCtx): void {
  discoverPeer(state, from, ctx);

  const objectsBefore = state.objects;
  for (const [key, received] of message.objects as SortedMap<string, Stored>) {
    const seenHere = storedIn(state, key)?.seen ?? {};
    if (!ctx.options.stepwise && covers(seenHere, received.seen)) continue;

    const replica = checkOut(type, state, key);
    replica.merge(received.saved);
    checkIn(type, state, key, replica, received.saved, joinVectors(seenHere, received.seen));
    if (ctx.options.stepwise) ctx.emit("value.merged", { key, from, value: show(state.values.get(key)) });
  }
  if (state.objects === objectsBefore) return;

  state.context = joinContexts(state.context, message.context);
  state.time = Math.max(state.time, message.time);
  ctx.persist();
}
