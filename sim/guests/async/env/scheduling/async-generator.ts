/**
 * Replaces esbuild's helper `__asyncGenerator`. After `return()`, that helper resumes every `await` with another
 * return, so a `finally` block ends at its first `await`, and a loop's `break` skips the generator's cleanup.
 *
 * The bundler lowers an async generator to a plain one (`body`), which yields both its values and what it awaits. This
 * drives that generator, and returns only the values to the caller.
 */
import { onReset } from "../reset.ts";
import { nativePrototype } from "./async-functions.ts";
import { SimulatedPromise } from "./promise.ts";
import { watchers } from "./tasks.ts";

type Method = "next" | "throw" | "return";
type Step = IteratorResult<unknown>;
/** What lowered code yields for an `await`: the awaited value, and whether it is a step of a `yield*`. */
type Awaited = { readonly 0: unknown; readonly 1: unknown };

/** `Await` is the class by which the bundle marks an `await`. */
export function runAsyncGenerator(
  Await: new () => Awaited,
  self: unknown,
  parameters: unknown[] | null,
  body: () => Generator,
): object {
  const generator = body.apply(self, parameters as []);
  let isDelegating = false;

  function resume(
    method: Method,
    input: unknown,
    resolve: (step: Step) => void,
    reject: (error: unknown) => void,
  ): void {
    let step: Step;
    try {
      step = generator[method](input);
    } catch (error) {
      return reject(error);
    }
    const { value, done } = step;
    const onSettled = (result: unknown): void => {
      if (!(value instanceof Await)) return resolve({ value: result, done } as Step);
      // Only a `yield*` that the return interrupted passes it on, once the inner generator has answered it.
      const next = method === "return" && isDelegating && value[1] ? "return" : "next";
      isDelegating = Boolean(value[1]) && (result as Step).done !== true;
      resume(next, result, resolve, reject);
    };
    void SimulatedPromise.resolve(value instanceof Await ? value[0] : value)
      .then(onSettled)
      .catch((error: unknown) => resume("throw", error, resolve, reject));
  }

  /** Calls take turns. This settles after the latest one, and is undefined if none is in progress. */
  let latest: SimulatedPromise | undefined;
  const call = (method: Method) => (input?: unknown) => {
    const result = unwatchedPromise((resolve, reject) => {
      const start = (): void => resume(method, input, resolve, reject);
      if (latest === undefined) start();
      else void latest.then(start);
    });
    const release = (): void => {
      if (latest === thisCall) latest = undefined;
    };
    const thisCall: SimulatedPromise = result.then(release, release);
    latest = thisCall;
    return result;
  };
  return generatorObject(call);
}

/** An idle `for await` over a subscription is not stuck, so its step is never reported as an unsettled promise. */
function unwatchedPromise(
  executor: (resolve: (step: Step) => void, reject: (error: unknown) => void) => void,
): SimulatedPromise {
  const { onExecutor } = watchers;
  watchers.onExecutor = undefined;
  return new SimulatedPromise((resolve, reject) => {
    watchers.onExecutor = onExecutor;
    executor(resolve, reject);
  });
}

/** Stands for the `prototype` of the generator's function, which the lowered code does not pass. */
let functionPrototype: object | undefined;
onReset(() => (functionPrototype = undefined));

function generatorObject(call: (method: Method) => unknown): object {
  functionPrototype ??= Object.create(nativePrototype("generator").prototype) as object;
  const iterator = Object.create(functionPrototype);
  for (const method of ["next", "throw", "return"] as const) {
    Object.defineProperty(iterator, method, { value: call(method), writable: true, configurable: true });
  }
  return iterator;
}
