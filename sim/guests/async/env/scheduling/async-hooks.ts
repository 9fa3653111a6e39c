/** `node:async_hooks`: `AsyncLocalStorage` and `AsyncResource`. */
import { withRefused } from "../host.ts";
import { current, type Scope } from "./tasks.ts";

type AnyFunction = (...parameters: any[]) => any;

function runIn(scope: Scope, act: AnyFunction, self: unknown, parameters: unknown[]): any {
  const outer = current.scope;
  current.scope = scope;
  try {
    return act.apply(self, parameters);
  } finally {
    current.scope = outer;
  }
}

export class AsyncResource {
  readonly #scope = current.scope;

  static bind(act: AnyFunction): AnyFunction {
    return new AsyncResource().bind(act);
  }

  bind(act: AnyFunction, self?: unknown): AnyFunction {
    const scope = this.#scope;
    return function bound(this: unknown, ...parameters) {
      return runIn(scope, act, self ?? this, parameters);
    };
  }

  runInAsyncScope(act: AnyFunction, self?: unknown, ...parameters: unknown[]): unknown {
    return runIn(this.#scope, act, self, parameters);
  }

  emitDestroy(): this {
    return this;
  }
}

withRefused(AsyncResource.prototype, "AsyncResource", "asyncId triggerAsyncId");

export class AsyncLocalStorage {
  static readonly bind = AsyncResource.bind;

  static snapshot(): AnyFunction {
    return AsyncResource.bind((act, ...parameters) => act(...parameters));
  }

  getStore(): unknown {
    return current.scope?.get(this);
  }

  run(store: unknown, act: AnyFunction, ...parameters: unknown[]): unknown {
    return runIn(new Map(current.scope).set(this, store), act, undefined, parameters);
  }

  exit(act: AnyFunction, ...parameters: unknown[]): unknown {
    return this.run(undefined, act, ...parameters);
  }

  enterWith(store: unknown): void {
    current.scope = new Map(current.scope).set(this, store);
  }

  disable(): void {
    this.enterWith(undefined);
  }
}
