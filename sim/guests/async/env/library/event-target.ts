/**
 * `EventTarget`, `AbortController` and `DOMException`.
 *
 * An event goes only to the listeners of its target: there is no capturing or bubbling. Not modelled: the listener
 * options `capture` and `passive`, and the legacy codes of exceptions other than the three below.
 */
import { performance } from "../scheduling/clock.ts";
import { nextTick, setTimeout } from "../scheduling/timers.ts";

const legacyCodes: { readonly [name: string]: number } = { AbortError: 20, TimeoutError: 23, DataCloneError: 25 };

export class DOMException extends Error {
  readonly code: number;

  constructor(message = "", name = "Error") {
    super(message);
    Object.defineProperty(this, "name", { value: name, configurable: true, writable: true });
    this.code = legacyCodes[name] ?? 0;
  }
}

/** The events on which `stopImmediatePropagation` was called. */
const stoppedEvents = new WeakSet<Event>();

export class Event {
  readonly type: string;
  readonly cancelable: boolean;
  readonly timeStamp = performance.now();
  readonly bubbles: boolean;
  defaultPrevented = false;

  static {
    Object.defineProperties(this.prototype, {
      target: { value: null, writable: true },
      currentTarget: { value: null, writable: true },
    });
  }

  constructor(type: string, { bubbles = false, cancelable = false } = {}) {
    this.type = type;
    this.bubbles = bubbles;
    this.cancelable = cancelable;
  }

  preventDefault(): void {
    this.defaultPrevented = this.cancelable;
  }

  stopPropagation(): void {}

  composedPath(): unknown[] {
    return [Reflect.get(this, "currentTarget")].filter(Boolean);
  }

  stopImmediatePropagation(): void {
    stoppedEvents.add(this);
  }
}

export class CustomEvent extends Event {
  readonly detail: unknown;

  constructor(type: string, options: { cancelable?: boolean; detail?: unknown } = {}) {
    super(type, options);
    this.detail = options.detail ?? null;
  }
}

type Listener = ((event: any) => void) | { handleEvent(event: Event): void };

export class EventTarget {
  /** By type: each listener, and whether it is called only once. */
  readonly #listeners = new Map<string, Map<Listener, boolean>>();

  addEventListener(type: string, listener: Listener | null, options?: { once?: boolean; signal?: AbortSignal }): void {
    const listeners = this.#listeners.get(type) ?? new Map<Listener, boolean>();
    if (!listener || listeners.has(listener) || options?.signal?.aborted) return;
    listeners.set(listener, options?.once === true);
    this.#listeners.set(type, listeners);
    options?.signal?.addEventListener("abort", () => listeners.delete(listener));
  }

  removeEventListener(type: string, listener: Listener): void {
    this.#listeners.get(type)?.delete(listener);
  }

  /** A listener added during the dispatch is not called, nor is one that was removed before its turn. */
  dispatchEvent(event: Event): boolean {
    const listeners = this.#listeners.get(event.type);
    if (listeners === undefined || listeners.size === 0) return true;
    for (const name of ["target", "currentTarget"]) {
      Object.defineProperty(event, name, { value: this, configurable: true });
    }

    for (const [listener, isOnce] of [...listeners]) {
      if (stoppedEvents.has(event) || !listeners.has(listener)) continue;
      if (isOnce) listeners.delete(listener);
      try {
        if (typeof listener === "function") listener.call(this, event);
        else listener.handleEvent(event);
      } catch (error) {
        // As in Node.js, the error is an uncaught exception, and the remaining listeners still run.
        nextTick(() => {
          throw error;
        });
      }
    }
    return !event.defaultPrevented;
  }
}

function abort(
  signal: AbortSignal,
  reason: unknown = new DOMException("This operation was aborted", "AbortError"),
): AbortSignal {
  if (signal.aborted) return signal;
  signal.aborted = true;
  signal.reason = reason;

  const event = new Event("abort");
  signal.onabort?.(event);
  signal.dispatchEvent(event);
  return signal;
}

/** Has no stack: it would contain no frames of the user's, and capturing one is slow. */
function timeoutError(): DOMException {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  const error = new DOMException("The operation was aborted due to timeout", "TimeoutError");
  Error.stackTraceLimit = stackTraceLimit;
  return error;
}

export class AbortSignal extends EventTarget {
  aborted = false;
  reason: unknown = undefined;
  onabort: ((event: Event) => void) | null = null;

  get [Symbol.toStringTag](): string {
    return "AbortSignal";
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }

  static abort(reason?: unknown): AbortSignal {
    return abort(new AbortSignal(), reason);
  }

  static timeout(delayMs: number): AbortSignal {
    const signal = new AbortSignal();
    setTimeout(() => abort(signal, timeoutError()), delayMs).unref();
    return signal;
  }

  static any(signals: Iterable<AbortSignal>): AbortSignal {
    const signal = new AbortSignal();
    for (const source of signals) {
      if (source.aborted) return abort(signal, source.reason);
      source.addEventListener("abort", () => abort(signal, source.reason));
    }
    return signal;
  }
}

export class AbortController {
  readonly signal = new AbortSignal();

  abort(reason?: unknown): void {
    abort(this.signal, reason);
  }
}
