/**
 * Node.js's older classes are functions, which packages call without `new`, or as `Parent.call(this)` to inherit. A
 * `class` allows neither, so it is declared as `class Socket extends adoptable(Duplex)` and exported as
 * `callable(Socket)`. For `Socket.call(existing)`, the base constructor then returns `existing` (adopts it), and the
 * class's fields and constructor initialize that object.
 */

type Class = abstract new (...parameters: any[]) => any;

/** The object that the constructor which is starting must initialize, in place of a new one. */
let adopted: object | undefined;

/** The parent for a class that `callable` may apply to an existing object. `Parent` must be a function itself. */
export function adoptable<Parent extends Class>(Parent: Parent): Parent {
  function Adoptable(this: object, ...parameters: unknown[]): object {
    const self = adopted ?? this;
    adopted = undefined;
    Reflect.apply(Parent, self, parameters);
    return self;
  }
  Adoptable.prototype = Parent.prototype;
  return Object.setPrototypeOf(Adoptable, Parent);
}

/** A function in place of the class, with the same prototype. */
export function callable<Kind extends Class>(Kind: Kind): Kind {
  function Callable(this: unknown, ...parameters: unknown[]): unknown {
    if (new.target === undefined && Object.prototype.isPrototypeOf.call(Kind.prototype, this as object)) {
      adopted = this as object;
    }
    return Reflect.construct(Kind, parameters, new.target === undefined || new.target === Callable ? Kind : new.target);
  }
  Callable.prototype = Kind.prototype;
  // The bundler may have renamed `Socket` to `_Socket` or `Socket2`.
  Object.defineProperty(Callable, "name", { value: Kind.name.replace(/^_|\d+$/g, "") });
  Object.defineProperty(Kind.prototype, "constructor", { value: Callable });
  return Object.setPrototypeOf(Callable, Kind);
}
