/** Where the CommonJS that tsc emits behaves differently from an ES module. `modules/rewrite.ts` inserts the calls. */

/** An export is undefined until its declaration has run, which matters in a cycle, and other modules can replace it. */
export function tscExports(bindings: { readonly [name: string]: unknown }): object {
  const exports = Object.defineProperty({}, "__esModule", { value: true });
  const usual = { enumerable: true, configurable: true };
  for (const name of Object.keys(bindings)) {
    const get = (): unknown => {
      try {
        return bindings[name];
      } catch (error) {
        if (error instanceof ReferenceError) return undefined;
        throw error;
      }
    };
    const set = (value: unknown): void => void Object.defineProperty(exports, name, { value, writable: true });
    Object.defineProperty(exports, name, { ...usual, get, set });
  }
  return exports;
}

/**
 * Without `esModuleInterop`, `import * as express` is the function itself. With it, a default import is. This serves
 * both. Returns undefined unless the module exports a function.
 */
export function callableNamespace(exports: any): unknown {
  if (typeof exports !== "function" || exports.__esModule) return undefined;
  const namespace: object = new Proxy(exports, {
    get: (target, name) => (name === "default" ? target : target[name]),
    construct: (target, parameters, kind) => Reflect.construct(target, parameters, kind === namespace ? target : kind),
  });
  return namespace;
}
