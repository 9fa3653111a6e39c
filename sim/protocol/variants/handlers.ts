/** Wraps all handlers of a protocol, so that they get another context. Presets and extensions need that. */
import type { AnyProtocol } from "../../protocol.ts";

type Handler = (...values: any[]) => void;

/** Where each kind of handler has its context. */
const CONTEXT_AT = {
  onStart: 1,
  onTimer: 1,
  onRequest: 2,
  onCommand: 2,
  onSynced: 2,
  onAnswer: 2,
  onPartEvent: 2,
  onDiskError: 2,
  onOperation: 2,
  onMessage: 3,
  onDisconnect: 3,
};

export interface Hosting<State, C> {
  context(this: void, state: State, ctx: C): C;
  /** Runs after every handler. */
  after?(this: void, state: State, ctx: C): void;
  /** Whether the context is adapted already, because another wrapped handler has called this one. */
  isAdapted?(this: void, ctx: C): boolean;
}

/** The handlers of a protocol or of a client program, on the adapted context. Its other fields are unchanged. */
export function hosted<Handlers extends object, State, C>(
  handlers: Handlers,
  { context, after, isAdapted }: Hosting<State, C>,
): Handlers {
  const wrap =
    (handler: Handler, at: number): Handler =>
    (...values) => {
      if (isAdapted?.(values[at])) return handler(...values);
      values[at] = context(values[0], values[at]);
      handler(...values);
      after?.(values[0], values[at]);
    };
  const wrapped = Object.entries(handlers).map(([kind, value]) => {
    if (value === undefined) return [kind, value];
    if (kind === "shutdown") return [kind, { ...value, begin: wrap(value.begin, 1) }];
    if (!Object.hasOwn(CONTEXT_AT, kind)) return [kind, value];
    const at = CONTEXT_AT[kind as keyof typeof CONTEXT_AT];
    if (typeof value === "function") return [kind, wrap(value, at)];
    return [
      kind,
      Object.fromEntries(Object.entries<Handler>(value).map(([name, handler]) => [name, handler && wrap(handler, at)])),
    ];
  });
  return { ...handlers, ...Object.fromEntries(wrapped) };
}

/** Registered, because a user's module may import another copy of the library. */
const HOSTING = Symbol.for("splitbrain.hosting");

const ADAPTED = Symbol("adapted for an extension");

/**
 * A preset's handlers on its context, which must be a new object for each call. An extension's handlers need that
 * context too. When they call the preset's, `context` and `after` must not run a second time.
 */
export function hostedPreset(protocol: AnyProtocol, given: Hosting<any, any>): AnyProtocol {
  const hosting: Hosting<any, any> = { ...given, isAdapted: (ctx) => ctx[ADAPTED] === true };
  const ofExtensions: Hosting<any, any> = {
    ...hosting,
    context: (state, ctx) => Object.assign(given.context(state, ctx), { [ADAPTED]: true }),
  };
  return Object.assign(hosted(protocol, hosting), { [HOSTING]: ofExtensions });
}

export const hostingOf = (protocol: AnyProtocol): Hosting<any, any> | undefined => Reflect.get(protocol, HOSTING);
