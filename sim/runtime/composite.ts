/**
 * Runs a protocol that has **parts**: other protocols that run beside it on the same node, such as a Raft group called
 * `config` inside a sharded store. There is one main actor, and one for each part that this node runs.
 *
 * A part does not know that it is one. Outside it, its messages, timers, events, files and fields have its name as a
 * prefix: its timer `election` is `config/election`. So this class does two things:
 *
 * - It routes each input by that prefix, and removes the prefix.
 * - It collects the effects of every actor that ran in the step, and adds the prefix (`part-effects.ts`).
 *
 * The events that a part emits also go to its owner's `onPartEvent`, in the same step.
 */
import { copyState } from "../protocol.ts";
import type {
  AnyMessage,
  AnyProtocol,
  Answer,
  DiskError,
  NodeId,
  Operation,
  PartView,
  Request,
  Value,
} from "../protocol.ts";
import { optionsOfPart } from "../protocol/parts/instances.ts";
import { ownerOf } from "../protocol/parts/nesting.ts";
import { fieldsOf, insideOf, outside } from "../protocol/parts.ts";
import { Actor, placeOf, type Acting, type Environment, type Place } from "./actor.ts";
import type { Capture } from "./durability/capture.ts";
import type { Asked, Effect } from "./context.ts";
import { atOnce } from "./forbidden.ts";
import { prefixedEffect, isPartToken } from "./part-effects.ts";
import { ShownParts } from "./shown-parts.ts";
import { withParts, type Observable, type State } from "./snapshot.ts";

const PLACEMENT =
  "A part runs on the nodes whose role lists it, up to its `replicas`. " +
  'A node that joins later runs it only if the part has `copes: ["join"]` and no `replicas`';

export class Composite implements Acting {
  readonly protocol: AnyProtocol;
  readonly #environment: Environment;
  readonly #main: Actor;
  readonly #parts = new Map<string, Actor>();
  readonly #shown: ShownParts;
  /** A part's view lasts until its next handler. */
  readonly #views = new Map<string, PartView>();
  /** The parts whose handlers have run in this step, and whose effects have not been collected yet. */
  #active: string[] = [];
  /** The parts' effects that have been collected in this step, with their prefixes. */
  #collected: Effect[] = [];

  /** `original` is given when the node is being copied. */
  constructor(environment: Environment, protocol: AnyProtocol, version: number, original?: Composite) {
    this.protocol = protocol;
    this.#environment = environment;
    const actorFor = (code: AnyProtocol, place: Place, copied: Actor | undefined): Actor =>
      copied?.copy(environment, code, place) ?? new Actor(environment, code, version, place);

    this.#main = actorFor(protocol, this.#mainPlace(), original && original.#main);
    for (const [part, code] of Object.entries(protocol.parts ?? {})) {
      if (!environment.topology.runsPart(environment.index, part)) continue;
      this.#parts.set(part, actorFor(code, this.#placeOfPart(part), original && original.#parts.get(part)));
    }
    this.#shown = new ShownParts([[undefined, this.#main], ...this.#parts]);
  }

  copy(environment: Environment, protocol: AnyProtocol): Composite {
    return new Composite(environment, protocol, this.#main.version, this);
  }

  #mainPlace(): Place {
    return { ...placeOf(this.#environment), latest: () => this.#savedFieldsOf(), view: (part) => this.#viewOf(part) };
  }

  #placeOfPart(part: string): Place {
    const { topology, index, host } = this.#environment;
    const place: Place = {
      nodes: topology.foundersOf(part),
      options: optionsOfPart(this.protocol, topology.options, part),
      prefix: outside(part, ""),
      choices: host.choices(`node/${topology.nameOf(index)}/${part}`),
      latest: () => this.#savedFieldsOf(part),
    };

    const parts = this.protocol.parts ?? {};
    const hasNestedParts = Object.values(parts).some((other) => ownerOf(other) === part);
    return hasNestedParts ? { ...place, siblings: parts, view: (nested) => this.#viewOf(nested) } : place;
  }

  /** All actors share one capture on the disk. This is the share of a part, or without one, of the main actor. */
  #savedFieldsOf(part?: string): Capture | undefined {
    const { latest } = this.#environment.disk;
    return latest && fieldsOf(latest, this.protocol.parts ?? {}, part);
  }

  #viewOf(part: string): PartView {
    let view = this.#views.get(part);
    if (view === undefined) {
      view = new LazyView(this.#environment.topology.foundersOf(part), this.#parts.get(part));
      this.#views.set(part, view);
    }
    return view;
  }

  // Routing inputs

  /** The parts start first, so that the protocol may ask them. */
  boot(): unknown {
    const results = [...this.#parts.keys()].map((part) => this.#enter(part).boot());

    // A part's handler may have returned a promise, which the runtime must see to refuse it.
    const possiblePromise = results.find((result) => typeof result === "object" && result !== null);
    return possiblePromise ?? this.#afterHandler(this.#main.boot());
  }

  knows(name: string, request: Request | undefined): boolean {
    const inside = insideOf(this.protocol.parts, name);
    if (inside === undefined) return this.#main.knows(name, request);

    const innerRequest = request && { ...request, f: inside.name };
    return this.#parts.get(inside.part)?.knows(inside.name, innerRequest) === true;
  }

  onMessage(message: AnyMessage, from: NodeId, name: string): unknown {
    const inside = insideOf(this.protocol.parts, name);
    if (inside === undefined) return this.#main.onMessage(message, from);
    return this.#afterHandler(this.#enter(inside.part).onMessage(message, from));
  }

  onRequest(request: Request): unknown {
    const inside = insideOf(this.protocol.parts, request.f);
    if (inside === undefined) return this.#main.onRequest(request);

    const innerRequest = Object.freeze({ ...request, f: inside.name });
    return this.#afterHandler(this.#enter(inside.part).onRequest(innerRequest));
  }

  onOperation(operation: Operation): unknown {
    return this.#main.onOperation(operation);
  }

  onTimer(name: string, key: string): unknown {
    const inside = insideOf(this.protocol.parts, name);
    if (inside === undefined) return this.#main.onTimer(name, key);
    return this.#afterHandler(this.#enter(inside.part).onTimer(inside.name, key));
  }

  onSynced(token: Value): unknown {
    if (!isPartToken(token)) return this.#main.onSynced(token);
    return this.#afterHandler(this.#enter(token["(part)"]).onSynced(token.token));
  }

  /** Every actor is notified, each with its own lost messages. `names` are those of the `lost` messages. */
  onDisconnect(peer: NodeId, lost: readonly AnyMessage[], names: readonly string[]): unknown {
    const lostBy = (part: string | undefined): AnyMessage[] =>
      lost.filter((_, position) => insideOf(this.protocol.parts, names[position]!)?.part === part);

    for (const part of this.#parts.keys()) this.#enter(part).onDisconnect(peer, lostBy(part));
    return this.#afterHandler(this.#main.onDisconnect(peer, lostBy(undefined)));
  }

  onDiskError(error: DiskError): unknown {
    for (const part of this.#parts.keys()) this.#enter(part).onDiskError(error);
    return this.#afterHandler(this.#main.onDiskError(error));
  }

  onAnswer(answer: Answer): unknown {
    return this.#enterOwnerOf(answer.part).onAnswer(answer);
  }

  /** Prepares a part's actor for a handler. */
  #enter(part: string): Actor {
    const actor = this.#parts.get(part);
    if (actor === undefined) throw new TypeError(`this node does not run ${part}. ${PLACEMENT}`);
    actor.begin();
    this.#active.push(part);

    if (this.#views.size > 0) this.#views.delete(part);
    this.#shown.invalidate(part);
    return actor;
  }

  /** The actor that gets a part's events and answers: the main one, or for a nested part, another part. */
  #enterOwnerOf(part: string): Actor {
    const owner = ownerOf(this.protocol.parts?.[part]);
    return owner === undefined ? this.#main : this.#enter(owner);
  }

  /** Calls `onPartEvent` for each event that the parts' handlers emitted. Returns the handler's result unchanged. */
  #afterHandler(handlerResult: unknown): unknown {
    if (this.protocol.onPartEvent === undefined) return handlerResult;

    if (this.#active.length === 1) {
      // The usual case, which needs no list.
      const part = this.#active.pop()!;
      this.#passOnEvents(part, this.#collectFrom(part));
      return handlerResult;
    }

    // An owner may be one of these parts, so all effects are collected before any owner runs.
    const finished = this.#active.splice(0).map((part) => ({ part, effects: this.#collectFrom(part) }));
    for (const { part, effects } of finished) this.#passOnEvents(part, effects);
    return handlerResult;
  }

  #passOnEvents(part: string, effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.type !== "emit") continue;
      atOnce(this.#enterOwnerOf(part).onPartEvent({ part, event: effect.event, fields: effect.fields ?? {} }));
    }
  }

  // Collecting effects

  begin(): void {
    this.#main.begin();
  }

  /** The parts' effects come before the main actor's, because the parts ran first. */
  take(): Asked {
    const hasPartRun = this.#active.length > 0 || this.#collected.length > 0;
    if (!hasPartRun) {
      const asked = this.#main.take();
      return listOf(asked).some(isCapture) ? this.#withWholeCaptures(listOf(asked)) : asked;
    }

    for (const part of this.#active) this.#collectFrom(part);
    if (this.#active.length > 0) this.#active = [];

    const effects = this.#collected;
    this.#collected = [];
    for (const effect of listOf(this.#main.take())) effects.push(effect);
    return effects.some(isCapture) ? this.#withWholeCaptures(effects) : effects;
  }

  /** Ends a part's handler, and returns its effects without their prefix. */
  #collectFrom(part: string): readonly Effect[] {
    const effects = listOf(this.#parts.get(part)?.take());
    for (const effect of effects) this.#collected.push(prefixedEffect(effect, part));
    return effects;
  }

  /** Each actor captures only its own fields, so each capture is completed with what the others have saved. */
  #withWholeCaptures(effects: readonly Effect[]): Effect[] {
    let saved = this.#environment.disk.latest;
    return effects.map((effect) => {
      if (effect.type !== "persist" || effect.capture === undefined) return effect;
      saved = { ...saved, ...effect.capture };
      return { ...effect, capture: saved };
    });
  }

  // The state

  get state(): State {
    return this.#main.state;
  }

  part(part: string): Observable | undefined {
    return this.#parts.get(part);
  }

  show(): State {
    return this.#shown.show();
  }

  fields(): State {
    return withParts(this.#main.state, this.#parts, (actor) => actor.state);
  }

  restore(fields: State): void {
    const parts = this.protocol.parts ?? {};
    this.#views.clear();
    this.#main.restore(fieldsOf(fields, parts));
    for (const [part, actor] of this.#parts) {
      actor.restore(fieldsOf(fields, parts, part));
      this.#shown.invalidate(part);
    }
  }

  unsaved(): readonly string[] {
    const ofParts = [...this.#parts].flatMap(([part, actor]) => actor.unsaved().map((field) => outside(part, field)));
    return [...this.#main.unsaved(), ...ofParts];
  }

  /** Nodes may run different parts, so only the main protocol can say which data must converge. */
  replicated(): ReturnType<Acting["replicated"]> {
    return this.#main.replicated();
  }

  seal(): void {
    for (const actor of this.#parts.values()) actor.seal();
    this.#main.seal();
  }
}

/** A read-only copy of a part's state. It is made on demand, so that a protocol that only reads `nodes` pays nothing. */
class LazyView implements PartView {
  readonly nodes: readonly NodeId[];
  readonly #actor: Actor | undefined;
  #state: State | undefined;
  #shown: State | undefined;

  constructor(nodes: readonly NodeId[], actor: Actor | undefined) {
    this.nodes = nodes;
    this.#actor = actor;
  }

  get state(): State | undefined {
    this.#state ??= this.#actor && Object.freeze(copyState(this.#actor.state));
    return this.#state;
  }

  get shown(): State | undefined {
    this.#shown ??= this.#actor && Object.freeze(copyState(this.#actor.show()));
    return this.#shown;
  }
}

const isCapture = (effect: Effect): boolean => effect.type === "persist" && effect.capture !== undefined;

function listOf(asked: Asked): readonly Effect[] {
  if (asked === undefined) return [];
  return Array.isArray(asked) ? asked : [asked];
}
