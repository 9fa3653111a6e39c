/**
 * Runs an architecture's handlers, which are generators. A generator cannot be copied, so a running handler's state is
 * its input and the results of its calls. To continue it, the `Replayer` runs it again from the start with those
 * results. That requires it to make the same calls each time.
 *
 * For example, a handler that has finished `db.read` and then calls `db.write` is run from its first line, gets the
 * recorded reply to the read, and stops at the write.
 *
 * - A *port* is an object such as `db`, through which a handler calls a store, a service or a built-in. A handler gets
 *   all ports as its second argument.
 * - An `Intent` describes a call: its target, method and arguments.
 * - A *flaw* is a misuse that a replay detects, such as a missing `yield*` or a call that differs from the recorded
 *   one.
 * - `ownCopy` makes a mutable deep copy, because stored values are frozen and a handler may change what it has read.
 */
import { equal, type Reply, type Value } from "../../protocol.ts";
import { isShortSleep } from "../../runtime/architecture.ts";
import { isForbidden, MisuseError, type ForbiddenError } from "../../runtime/forbidden.ts";
import { placeOfThrow } from "../../runtime/thrown.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import { errorMessage } from "../../text/errors.ts";
import type { CallReply, HandlerReceived } from "../../trace/architecture.ts";
import { dotted, type Delivery } from "../messages.ts";
import type { HandlerInput, PendingCall } from "../types.ts";
import type { Service, Wiring } from "../wiring.ts";
import { BUILT_INS, withHandlerAdvice } from "./built-ins.ts";
import { builtInIntent, intentOf, nameOfCall, ownCopy, plainCopy, resultOf, type Intent } from "./ports.ts";

export interface FinishedCall {
  readonly intent: Intent;
  readonly reply: Reply;
}

/** Where a replay stopped: at a new call, or at the handler's end. */
export type Progress =
  | { readonly type: "call"; readonly intent: Intent }
  | { readonly type: "returned"; readonly value: Value }
  | { readonly type: "threw"; readonly error: string };

const DETERMINISM_HINT =
  "A handler runs again from its start after each call, so it must not depend on variables outside it. Keep state in a store.";
/** These errors of the JavaScript engine are bugs in the handler, and not failures that the design has to handle. */
const BUG_ERRORS = [TypeError, ReferenceError, RangeError, SyntaxError];
const MAX_CALLS = 2_000;
const MAX_DEPTH = 1_000;

/** What a port's method returns. `yield*` on it yields it to the replayer, which resumes it with the reply. */
class PortCall implements PendingCall<unknown> {
  isStarted = false;
  /** Whether it reached the replayer. `for (const row of db.scan(""))` starts the call, but never yields it. */
  isYielded = false;
  readonly intent: Intent;
  /** An error whose stack has the handler's line. Creating one is slow, so it is set only when a place is needed. */
  readonly place: Error | undefined;
  readonly #replayer: Replayer;

  constructor(replayer: Replayer, intent: Intent, place: Error | undefined) {
    this.#replayer = replayer;
    this.intent = intent;
    this.place = place;
  }

  *[Symbol.iterator](): Generator<unknown, unknown, Reply> {
    this.isStarted = true;
    return ownCopy(resultOf(this.#replayer.wiring, this.intent, yield this));
  }
}

/** A misuse in the handler, and the call at which it occurred. */
interface Flaw {
  readonly type: "flaw";
  readonly problem: string;
  readonly hint: string;
  readonly call: PortCall | undefined;
}

export class Replayer {
  readonly wiring: Wiring;
  /** By handler: where it first slept for a suspiciously short time. */
  readonly shortSleeps = new Map<string, Error | undefined>();
  readonly #ports: object;

  // The following fields belong to the replay in progress.
  /** The calls that the handler has created, whether or not it yielded them. */
  #created: PortCall[] = [];
  /** Whether each call records its place in the handler's source. */
  #isLocating = false;
  /** The first misuse of a port. It is kept here, because the handler may catch the error. */
  #misuse: ForbiddenError | undefined;

  constructor(wiring: Wiring) {
    this.wiring = wiring;
    const methodsByTarget = [
      ...Object.values(wiring.uses).map(({ name, model }) => [name, model.methods] as const),
      ...Object.values(wiring.services).map(({ name, methods: names }) => [name, names] as const),
    ];
    const ports = methodsByTarget.map(([target, names]) => {
      const port = names.map((method) => [
        method,
        (...args: unknown[]) => this.#create(() => intentOf(wiring, target, method, args)),
      ]);
      const { refusals = {} } = wiring.uses[target]?.model ?? {};
      const problem = (name: string): string =>
        `\`${target}\` has no method \`${name}\`${Object.hasOwn(refusals, name) ? `: ${refusals[name]}` : ""}`;
      return [target, this.#rejectUnknownNames(Object.fromEntries(port), problem)];
    });

    const builtIns = Object.keys(BUILT_INS).map((name) => [
      name,
      (...args: unknown[]) => this.#create(() => builtInIntent(name, args)),
    ]);

    const allPorts = Object.fromEntries([...ports, ...builtIns]);
    this.#ports = this.#rejectUnknownNames(
      allPorts,
      (name) => `nothing in \`uses\` or \`services\` is named \`${name}\``,
    );
  }

  /** Freezes `known`, and makes reading any property that it lacks a MisuseError. */
  #rejectUnknownNames(known: object, problem: (name: string) => string): object {
    const names = Object.keys(known);
    const get = (_: object, name: string | symbol): undefined => {
      if (typeof name === "symbol") return undefined;
      const hint = `Available: ${names.join(", ") || "nothing"}.`;
      this.#misuse ??= new MisuseError(problem(name) + didYouMean(name, names), hint);
      throw this.#misuse;
    };
    return Object.freeze(Object.setPrototypeOf(known, new Proxy({}, { get })));
  }

  #create(makeIntent: () => Intent): PortCall {
    try {
      const call = new PortCall(this, makeIntent(), this.#isLocating ? new Error() : undefined);
      this.#created.push(call);
      return call;
    } catch (error) {
      if (isForbidden(error)) this.#misuse ??= error;
      throw error;
    }
  }

  /**
   * Finds unknown ports before any run. Calling a generator function evaluates its parameters but not its body, so a
   * handler that destructures `{ bd }` throws here.
   */
  checkParameters({ handlers }: Service): void {
    for (const handler of Object.values(handlers)) {
      this.#misuse = undefined;
      try {
        handler({ key: "", value: {}, version: 0, id: "" }, this.#ports);
      } catch (error) {
        if (isForbidden(error)) throw error;
      }
    }
  }

  /** Runs the handler up to its next call, or to its end. `depth`: how many services' calls it is nested in. */
  advance(
    service: Service,
    handler: string,
    delivery: Delivery,
    finished: readonly FinishedCall[],
    depth: number,
  ): Progress {
    // The last argument of `#replay` says whether to record each call's place in the source.
    let progress = this.#replay(service, handler, delivery, finished, false);
    const intent = progress.type === "call" ? progress.intent : undefined;

    const isFirstShortSleep =
      intent !== undefined && isShortSleep(intent) && !this.shortSleeps.has(dotted(service.name, handler));
    if (isFirstShortSleep) {
      this.#replay(service, handler, delivery, finished, true);
      this.shortSleeps.set(dotted(service.name, handler), this.#created.at(-1)?.place);
    }

    const nestsTooDeeply = intent !== undefined && depth >= MAX_DEPTH && intent.target in this.wiring.services;
    if (nestsTooDeeply) {
      progress = flaw(
        `calls \`${nameOfCall(intent)}\` inside ${MAX_DEPTH} nested calls`,
        "Give the recursion an end. To repeat a handler for ever, name it in `every`.",
        undefined,
      );
    }
    if (progress.type !== "flaw") return progress;

    // Replay once more, recording places, so that the error's stack points at the handler's line.
    const located = this.#replay(service, handler, delivery, finished, true);
    const error = new MisuseError(`\`${service.name}.${handler}\` ${progress.problem}`, progress.hint);
    const flawedCall = located.type === "flaw" ? located.call : undefined;
    const stack = (flawedCall ?? this.#created.at(-1))?.place?.stack;
    if (stack !== undefined) error.stack = stack.replace(/^Error/, `Error: ${error.message}`);
    throw error;
  }

  /** The line of each call that the handler makes with these replies, and of the next. */
  placesOf({ service, handler, key, value, version, id }: HandlerReceived, replies: readonly CallReply[]) {
    this.#isLocating = true;
    const places: (string | undefined)[] = [];
    try {
      const generator = this.wiring.services[service]!.handlers[handler]!(
        { key, value: ownCopy(value), version, id },
        this.#ports,
      );
      let step = generator.next();
      while (step.value instanceof PortCall) {
        places.push(placeOfThrow(step.value.place));
        if (places.length > replies.length) break;
        step = generator.next(replies[places.length - 1]);
      }
    } catch {
      // It threw in the run too.
    }
    return places;
  }

  /** Runs the handler from its start. It must repeat every finished call, and yield each call that it creates. */
  #replay(
    service: Service,
    handler: string,
    delivery: Delivery,
    finished: readonly FinishedCall[],
    isLocating: boolean,
  ): Progress | Flaw {
    this.#created = [];
    this.#misuse = undefined;
    this.#isLocating = isLocating;

    const { key, value, version, id } = delivery;
    const input: HandlerInput = { key, value: ownCopy(value), version, id };
    const position = { calls: 0 };
    let progress: Progress | Flaw;
    try {
      progress = this.#feedReplies(service.handlers[handler]!(input, this.#ports), finished, position);
    } catch (error) {
      if (isForbidden(error) || BUG_ERRORS.some((kind) => error instanceof kind)) {
        // A forgotten `yield*` often shows first as an error in the code that uses the call's result.
        const call = this.#created.find(({ isYielded }) => !isYielded);
        if (this.#misuse === undefined && call !== undefined) return withoutYield(call);
        throw this.#misuse ?? withHandlerAdvice(error);
      }
      progress = { type: "threw", error: errorMessage(error) };
    }

    if (this.#misuse !== undefined) throw this.#misuse;
    if (progress.type === "flaw") return progress;

    const skipped = finished[position.calls];
    if (skipped !== undefined) {
      return flaw(
        `is not deterministic: it called \`${nameOfCall(skipped.intent)}\`, but ended without that call on a replay`,
        DETERMINISM_HINT,
        this.#created.at(-1),
      );
    }

    const forgotten = progress.type === "call" ? undefined : this.#created.find(({ isYielded }) => !isYielded);
    return forgotten === undefined ? progress : withoutYield(forgotten);
  }

  /** Answers each call from `finished`, up to the first new one. `position.calls` counts those answered so far. */
  #feedReplies(
    generator: Generator<unknown, unknown, Reply>,
    finished: readonly FinishedCall[],
    position: { calls: number },
  ): Progress | Flaw {
    for (let step = generator.next(); ; step = generator.next(finished[position.calls++]!.reply)) {
      const call = step.value;
      // The handler returned the call, or used `yield` on it instead of `yield*`.
      const lacksYield = call instanceof PortCall && (step.done || !call.isStarted);
      if (lacksYield) return withoutYield(call);
      if (step.done) return { type: "returned", value: plainCopy(call, "a handler's result") };
      if (!(call instanceof PortCall)) {
        return flaw(
          "yields something that is not a call",
          "Use yield* for calls and for other generators.",
          this.#created.at(-1),
        );
      }

      call.isYielded = true;
      if (position.calls === MAX_CALLS) {
        return flaw(
          `has made ${MAX_CALLS} calls for one input`,
          "Give the loop a limit, or throw so that the input is redelivered.",
          call,
        );
      }

      const recorded = finished[position.calls]?.intent;
      if (recorded === undefined) return { type: "call", intent: call.intent };
      if (!equal(recorded as never, call.intent as never)) {
        return flaw(
          `is not deterministic: it called ${describeCall(recorded)}, but ${describeCall(call.intent)} on a replay`,
          DETERMINISM_HINT,
          call,
        );
      }
    }
  }
}

const flaw = (problem: string, hint: string, call: PortCall | undefined): Flaw => ({
  type: "flaw",
  problem,
  hint,
  call,
});

const withoutYield = (call: PortCall): Flaw =>
  flaw(
    `calls \`${nameOfCall(call.intent)}\` without \`yield*\`, so the call is never made`,
    `Write yield* ${nameOfCall(call.intent)}(…).`,
    call,
  );

const describeCall = (intent: Intent): string =>
  `\`${nameOfCall(intent)}\` with ${JSON.stringify(intent.key)} and ${JSON.stringify(intent.value)}`;
