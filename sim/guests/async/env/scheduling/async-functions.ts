/**
 * Makes lowered async functions look native. Libraries test for one to decide whether to pass it a callback. A lowered
 * function is recognized by its source, on demand, so creating one costs nothing.
 *
 * The bundler lowers `async (x) => …` to `(x) => __async(…)`, a plain function around a generator. Without this file,
 * `fn.constructor.name` would be "Function" and not "AsyncFunction".
 */

const { toString, bind } = Function.prototype;
const { getPrototypeOf, getOwnPropertyDescriptor } = Object;

type Kind = "function" | "generator";
let natives: { readonly [kind in Kind]: any } | undefined;

/** `%AsyncFunction.prototype%` or `%AsyncGeneratorFunction.prototype%`. This script is lowered too, hence the text. */
export function nativePrototype(kind: Kind): any {
  // oxlint-disable-next-line no-eval
  const prototypeOf = (source: string): unknown => getPrototypeOf((0, eval)(source));
  natives ??= { function: prototypeOf("async () => {}"), generator: prototypeOf("(async function* () {})") };
  return natives[kind];
}

/** Strings and parentheses, which is enough to find the end of the parameters. */
const TOKENS = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|[()]/g;
const BODY = /\s*(?:=>|\{\s*return)\s*__async(Generator)?\d*\(/y;

/** Recognizes a lowered function by the helper that its body calls, right after its parameter list. */
function loweredKind(value: unknown): Kind | undefined {
  if (typeof value !== "function") return undefined;
  const source: string = toString.call(value);
  if (source.startsWith("class ")) return undefined;
  TOKENS.lastIndex = 0;
  let depth = 0;
  for (let token = TOKENS.exec(source); token !== null; token = TOKENS.exec(source)) {
    if (token[0] === "(") depth += 1;
    if (token[0] !== ")") continue;
    depth -= 1;
    if (depth === 0) break;
  }

  BODY.lastIndex = TOKENS.lastIndex;
  const body = BODY.exec(source);
  if (body === null) return undefined;
  return body[1] === undefined ? "function" : "generator";
}

function apparentPrototype(value: unknown): any {
  const kind = loweredKind(value);
  return kind === undefined ? undefined : nativePrototype(kind);
}

/** Whether this is the `prototype` of a lowered async generator function. */
function isGeneratorPrototype(value: object): boolean {
  const owner = getOwnPropertyDescriptor(value, "constructor")?.value;
  return owner?.prototype === value && loweredKind(owner) === "generator";
}

function inheritedAccessor(name: string | symbol, usual: unknown): PropertyDescriptor {
  return {
    get(this: unknown) {
      return apparentPrototype(this)?.[name] ?? usual;
    },
    set(this: object, value: unknown) {
      Object.defineProperty(this, name, { value, writable: true, enumerable: true, configurable: true });
    },
    configurable: true,
  };
}

export function disguiseAsyncFunctions(): void {
  const methods = {
    toString(this: unknown): string {
      return (loweredKind(this) === undefined ? "" : "async ") + toString.call(this);
    },
    bind(this: unknown, ...parameters: unknown[]): unknown {
      const bound: unknown = Reflect.apply(bind, this, parameters);
      const prototype = apparentPrototype(this);
      return prototype === undefined ? bound : Object.setPrototypeOf(bound, prototype);
    },
  };
  Object.assign(Function.prototype, methods);
  Object.defineProperties(Function.prototype, {
    constructor: inheritedAccessor("constructor", Function),
    [Symbol.toStringTag]: inheritedAccessor(Symbol.toStringTag, undefined),
  });
  for (const owner of [Object, Reflect]) {
    const native = owner.getPrototypeOf;
    owner.getPrototypeOf = (value: object) => {
      const prototype = native(value);
      if (prototype === Object.prototype && isGeneratorPrototype(value)) return nativePrototype("generator").prototype;
      return prototype === Function.prototype ? (apparentPrototype(value) ?? prototype) : prototype;
    };
  }
  for (const prototype of [nativePrototype("function"), nativePrototype("generator")]) {
    const value = (other: unknown): boolean =>
      typeof other === "function" && Object.getPrototypeOf(other) === prototype;
    Object.defineProperty(prototype.constructor, Symbol.hasInstance, { value, configurable: true });
  }
}
