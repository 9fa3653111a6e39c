/** `node:diagnostics_channel`. The simulated modules publish nothing on it. */
import { perBoot } from "../reset.ts";

type AnyFunction = (...parameters: any[]) => any;
type Store = { run(value: unknown, act: () => unknown): unknown };

class Channel {
  readonly name: string;
  readonly #subscribers = new Set<AnyFunction>();
  readonly #stores = new Map<Store, AnyFunction>();

  constructor(name: string) {
    this.name = name;
  }

  get hasSubscribers(): boolean {
    return this.#subscribers.size + this.#stores.size > 0;
  }

  subscribe(subscriber: AnyFunction): void {
    this.#subscribers.add(subscriber);
  }

  unsubscribe(subscriber: AnyFunction): boolean {
    return this.#subscribers.delete(subscriber);
  }

  bindStore(store: Store, transform = (message: unknown): unknown => message): void {
    this.#stores.set(store, transform);
  }

  unbindStore(store: Store): boolean {
    return this.#stores.delete(store);
  }

  publish(message: unknown): void {
    for (const subscriber of this.#subscribers) subscriber(message, this.name);
  }

  runStores(message: unknown, act: AnyFunction, self?: unknown, ...parameters: unknown[]): unknown {
    let run = (): unknown => {
      this.publish(message);
      return act.apply(self, parameters);
    };
    for (const [store, transform] of this.#stores) {
      const inner = run;
      run = () => store.run(transform(message), inner);
    }
    return run();
  }
}

const byName = perBoot(new Map<string, Channel>());
const channel = (name: string): Channel =>
  byName.get(name) ?? (byName.set(name, new Channel(name)).get(name) as Channel);

const EVENTS = ["start", "end", "asyncStart", "asyncEnd", "error"] as const;
type Handlers = { readonly [Event in (typeof EVENTS)[number]]?: AnyFunction };
type Context = { result?: unknown; error?: unknown };

class TracingChannel {
  declare readonly start: Channel;
  declare readonly end: Channel;
  declare readonly asyncStart: Channel;
  declare readonly asyncEnd: Channel;
  declare readonly error: Channel;

  constructor(name: any) {
    for (const event of EVENTS) Reflect.set(this, event, name[event] ?? channel(`tracing:${name}:${event}`));
  }

  get hasSubscribers(): boolean {
    return EVENTS.some((event) => this[event].hasSubscribers);
  }

  subscribe(handlers: Handlers): void {
    for (const event of EVENTS) if (handlers[event]) this[event].subscribe(handlers[event]);
  }

  unsubscribe(handlers: Handlers): boolean {
    return EVENTS.filter((event) => handlers[event] && !this[event].unsubscribe(handlers[event])).length === 0;
  }

  #trace(context: Context, act: () => unknown): unknown {
    return this.start.runStores(context, () => {
      try {
        return act();
      } catch (error) {
        this.error.publish(Object.assign(context, { error }));
        throw error;
      } finally {
        this.end.publish(context);
      }
    });
  }

  #settle(context: Context, outcome: Context, act: () => unknown): unknown {
    Object.assign(context, outcome);
    if ("error" in outcome) this.error.publish(context);
    try {
      return this.asyncStart.runStores(context, act);
    } finally {
      this.asyncEnd.publish(context);
    }
  }

  traceSync(act: AnyFunction, context: Context = {}, self?: unknown, ...parameters: unknown[]): unknown {
    if (!this.hasSubscribers) return act.apply(self, parameters);
    return this.#trace(context, () => (context.result = act.apply(self, parameters)));
  }

  tracePromise(act: AnyFunction, context: Context = {}, self?: unknown, ...parameters: unknown[]): unknown {
    if (!this.hasSubscribers) return act.apply(self, parameters);
    return this.#trace(context, () =>
      Promise.resolve(act.apply(self, parameters)).then(
        (result) => this.#settle(context, { result }, () => result),
        (error: unknown) => this.#settle(context, { error }, () => Promise.reject(error)),
      ),
    );
  }

  traceCallback(act: AnyFunction, position = -1, context: Context = {}, self?: unknown, ...parameters: any[]): unknown {
    if (!this.hasSubscribers) return act.apply(self, parameters);
    const callback = parameters.at(position);
    const traced = (error: unknown, result: unknown, ...rest: unknown[]): unknown =>
      this.#settle(context, error ? { error } : { result }, () => callback(error, result, ...rest));
    return this.#trace(context, () => act.apply(self, parameters.with(position, traced)));
  }
}

export const channels = {
  Channel,
  channel,
  hasSubscribers: (name: string) => channel(name).hasSubscribers,
  subscribe: (name: string, subscriber: AnyFunction) => channel(name).subscribe(subscriber),
  unsubscribe: (name: string, subscriber: AnyFunction) => channel(name).unsubscribe(subscriber),
  tracingChannel: (name: unknown) => new TracingChannel(name),
};
