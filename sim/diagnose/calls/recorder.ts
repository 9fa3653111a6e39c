/** Records single calls of handlers: the full state before and after, the effects, and the lines that ran. */
import { copyState, type AnyProtocol, type Ctx } from "../../protocol.ts";
import type { State } from "../../runtime/snapshot.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { World } from "../../world/world.ts";
import { wrapHandlers, type Around, type HandlerId } from "./wrap.ts";

export interface HandlerCall extends HandlerId, Pick<Ctx, "nodes" | "options"> {
  readonly name: string;
  /** The id of the event that it handled. */
  readonly event: number;
  readonly node: string;
  /** Its arguments other than the state and the context. */
  readonly input: readonly any[];
  readonly before: State;
  after: State;
  /** Its calls of the context's methods, such as `send` or `disk.sync`. None if it threw. */
  readonly effects: { readonly method: string; readonly args: readonly any[]; result?: unknown }[];
  /** These let `repeatCall` call it again. */
  readonly handler: (args: unknown[]) => unknown;
  readonly ctx: object;
  readonly now: number;
  readonly incarnation: unknown;
  readsClock?: true;
  /** The fields of the state that it read. */
  readonly reads: Set<string>;
  /** One for each use of the state or the context. */
  readonly stacks: Error[];
  thrown?: string;
  /** If it threw: the fields whose record or array was frozen. The copies in `before` are not. */
  frozen?: [field: string, record: unknown][];
}

export interface Recorded {
  readonly events: TraceEvent[];
  readonly calls: HandlerCall[];
}

export interface RecordOptions {
  /** Whether to record the handlers of this event. Default: all. */
  readonly wants?: (event: number) => boolean;
  readonly hasStacks?: boolean;
  /** Called before each use of a field of the state or the context, once its stack has been taken. */
  readonly onUse?: (call: HandlerCall, field: string, state: State) => void;
}

/** Bounds the cost of a handler that loops. */
const STACKS_PER_FIELD = 16;
const STACK_DEPTH = 20;

/** Give a world its `protocol`, and the recorder as a sink. Outside `record`, both only pass calls through. */
export class HandlerRecorder implements TraceSink {
  readonly protocol: AnyProtocol;
  readonly takesAnnotations = false;
  #active: (Recorded & RecordOptions & { readonly world: World }) | undefined;

  constructor(protocol: AnyProtocol) {
    this.protocol = wrapHandlers(protocol, this.#around);
  }

  event(event: TraceEvent): void {
    this.#active?.events.push({ ...event });
  }

  /** Returns what happens in `world` during `act`. */
  record(world: World, act: () => void, options: RecordOptions = {}): Recorded {
    const recorded = { events: [], calls: [] };
    this.#active = { ...recorded, ...options, world };
    try {
      act();
      return recorded;
    } finally {
      this.#active = undefined;
    }
  }

  readonly #around: Around = (name, args, run, id) => {
    if (this.#active === undefined) return run();
    const { world, calls, wants, hasStacks = true, onUse } = this.#active;
    const event = world.supervisor.cause;
    const state = args[0] as State;
    const node = wants?.(event) === false ? undefined : ownerOf(state, world, id);
    if (node === undefined) return run();
    const position = contextPosition(id, args.length);
    const ctx = args[position] as Ctx;
    const before = copyState(state);
    const input = args.toSpliced(position, 1).slice(1);
    const given = { ...id, name, event, node, input, nodes: ctx.nodes, options: ctx.options };
    const again = { handler: run, ctx, now: ctx.now, incarnation: Reflect.get(ctx, "incarnation") };
    const call: HandlerCall = { ...given, ...again, before, after: before, effects: [], reads: new Set(), stacks: [] };
    calls.push(call);
    const takeStack = hasStacks ? stackTaker(call.stacks) : undefined;
    const touch: Touch = (field, isSet = false) => {
      takeStack?.(isSet ? `${String(field)}=` : field);
      onUse?.(call, String(field), state);
    };
    try {
      const result = run(
        args.with(0, watchedState(state, call, touch)).with(position, watchedContext(ctx, call, touch)),
      );
      call.after = copyState(state);
      return result;
    } catch (error) {
      call.thrown = thrownInWords(error);
      call.frozen = Object.entries(state).filter(([, value]) => typeof value === "object" && Object.isFrozen(value));
      call.effects.length = 0;
      if (error instanceof Error) call.stacks.push(error);
      throw error;
    }
  };
}

export const contextPosition = ({ hook }: HandlerId, count: number): number => (hook === "onTimer" ? 1 : count - 1);

/** Undefined in `boot`, which has no state yet, and in a copy of the world. */
function ownerOf(state: State, world: World, { part }: HandlerId): string | undefined {
  return world.topology.names.find((_, endpoint) => {
    const actor = world.processOf(endpoint)?.acting;
    return (part === undefined ? actor : actor?.part?.(part))?.state === state;
  });
}

type Touch = (field: string | symbol, isSet?: boolean) => void;

function stackTaker(stacks: Error[]): Touch {
  const uses = new Map<string | symbol, number>();
  return (field) => {
    const count = uses.get(field) ?? 0;
    if (count === STACKS_PER_FIELD) return;
    uses.set(field, count + 1);
    stacks.push(stackHere());
  };
}

export function stackHere(depth = STACK_DEPTH): Error {
  const usual = Error.stackTraceLimit;
  Error.stackTraceLimit = depth;
  const error = new Error();
  Error.stackTraceLimit = usual;
  return error;
}

function watchedState(state: State, { reads }: HandlerCall, touch: Touch): State {
  return new Proxy(state, {
    get(target, field) {
      touch(field);
      if (typeof field === "string") reads.add(field);
      return Reflect.get(target, field);
    },
    set(target, field, value) {
      touch(field, true);
      return Reflect.set(target, field, value);
    },
  });
}

function watchedContext(ctx: object, call: HandlerCall, touch: Touch, prefix = ""): object {
  return new Proxy(ctx, {
    get(target, field) {
      touch(field);
      const value = Reflect.get(target, field);
      if (field === "now") call.readsClock = true;
      if (field === "disk" && value !== undefined) return watchedContext(value, call, touch, "disk.");
      if (typeof value !== "function") return value;
      return (...args: unknown[]) => {
        const result = value.apply(target, args);
        // A part's view is computed when it is read.
        const kept = field === "part" ? { nodes: result.nodes, state: result.state, shown: result.shown } : result;
        call.effects.push({ method: prefix + String(field), args, result: kept });
        return result;
      };
    },
  });
}
