/** `defineProtocol` and `defineSystem`. An invariant may be written without `begin`, and the result has it. */
import type { AnyMessage, AnyProtocol, Ctx, Protocol } from "../protocol.ts";
import { isRecord } from "../data/is-record.ts";
import { withOwnClaims } from "./variants/claims.ts";
import { withInheritance } from "./variants/inheritance.ts";
import type { Invariant, WrittenInvariant } from "./invariants/invariant.ts";
import { withPartsOutside, type SystemCtx } from "./parts.ts";

/**
 * TypeScript infers no type argument once some are given, so `Shown` is often unknown. An invariant that is written in
 * place then sees the fields of `State`, and any others that `inspect` may add. One that has its own type keeps it.
 * A `State` without known fields has nothing to add.
 */
type InvariantOf<State, Shown> = [unknown, keyof State] extends [Shown, never]
  ? WrittenInvariant<Shown>
  : unknown extends Shown
    ? WrittenInvariant<Readonly<State> & { readonly [derived: string]: any }> | Pick<Invariant, "name" | "summary">
    : WrittenInvariant<Shown>;

/** Declares a protocol: it returns what it is given, with its types checked. */
export function defineProtocol<
  State extends object,
  Message extends AnyMessage = never,
  Timer extends string = never,
  Options = {},
  Rules = {},
  Shown = any,
>(
  protocol: Protocol<
    State,
    Message,
    Timer,
    Options,
    Rules,
    Shown,
    Ctx<Message, Timer, Options, Rules>,
    InvariantOf<State, Shown>
  >,
): Protocol<State, Message, Timer, Options, Rules, Shown, Ctx<Message, Timer, Options, Rules>>;
export function defineProtocol(protocol: unknown): AnyProtocol {
  return withOwnClaims(protocol as AnyProtocol);
}

/**
 * Declares a protocol with `parts` or `roles`, whose handlers get a {@link SystemCtx}. It adds the parts' events,
 * options, invariants and mutants to the protocol's.
 */
export function defineSystem<
  State extends object,
  Message extends AnyMessage = never,
  Timer extends string = never,
  Options = {},
  Rules = {},
  Shown = any,
>(
  protocol: Protocol<
    State,
    Message,
    Timer,
    Options,
    Rules,
    Shown,
    SystemCtx<Message, Timer, Options, Rules>,
    InvariantOf<State, Shown>
  >,
): Protocol<State, Message, Timer, Options, Rules, Shown, SystemCtx<Message, Timer, Options, Rules>>;
export function defineSystem(protocol: unknown): AnyProtocol {
  return withOwnClaims(withPartsOutside(withWholeParts(protocol as AnyProtocol)));
}

/** A part may be a variant, and its invariants and options are about to be copied into the system. */
function withWholeParts(system: AnyProtocol): AnyProtocol {
  if (!isRecord(system.parts)) return system;
  const parts = Object.entries(system.parts).map(([name, part]) => [
    name,
    isRecord(part) ? withInheritance(part) : part,
  ]);
  return { ...system, parts: Object.fromEntries(parts) };
}
