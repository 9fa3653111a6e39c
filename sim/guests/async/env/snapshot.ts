/** Undoes what a boot's code did to the context's own objects, such as a polyfill on `Array.prototype` or a patched `fs`. */

// The code may have replaced these too.
const {
  ownKeys,
  getOwnPropertyDescriptor,
  getPrototypeOf,
  setPrototypeOf,
  isExtensible,
  defineProperty,
  deleteProperty,
} = Reflect;
const { is } = Object;

interface Saved {
  readonly object: object;
  readonly prototype: object | null;
  readonly wasExtensible: boolean;
  readonly keys: readonly PropertyKey[];
  readonly descriptors: readonly PropertyDescriptor[];
}

/** Every object that properties and prototypes lead to. Getters are not called. */
export function takeSnapshot(roots: readonly unknown[]): readonly Saved[] {
  const reached = new Set<unknown>(roots);
  const snapshot: Saved[] = [];
  for (const object of reached as Set<object>) {
    if (Object(object) !== object) continue;
    const keys = ownKeys(object);
    const descriptors = keys.map((key) => getOwnPropertyDescriptor(object, key) as PropertyDescriptor);
    const prototype = getPrototypeOf(object);
    snapshot.push({ object, prototype, wasExtensible: isExtensible(object), keys, descriptors });
    reached.add(prototype);
    for (const { value } of descriptors) reached.add(value);
  }
  return snapshot;
}

/** Returns false if a change cannot be undone, such as `Object.freeze`. It uses no iterator and no method of an array. */
export function restore(snapshot: readonly Saved[]): boolean {
  for (let at = 0; at < snapshot.length; at += 1) {
    const saved = snapshot[at] as Saved;
    if (!isIntact(saved) && !(repair(saved), isIntact(saved))) return false;
  }
  return true;
}

const isSame = (a: PropertyDescriptor | undefined, b: PropertyDescriptor): boolean =>
  a !== undefined &&
  is(a.value, b.value) &&
  a.get === b.get &&
  a.set === b.set &&
  a.writable === b.writable &&
  a.enumerable === b.enumerable &&
  a.configurable === b.configurable;

function isIntact({ object, prototype, wasExtensible, keys, descriptors }: Saved): boolean {
  const present = ownKeys(object);
  if (present.length !== keys.length || getPrototypeOf(object) !== prototype || isExtensible(object) !== wasExtensible)
    return false;
  const isFunction = typeof object === "function";
  for (let at = 0; at < keys.length; at += 1) {
    const key = keys[at] as PropertyKey;
    if (present[at] !== key) return false;
    // Such a property cannot change, and reading a sloppy function's `caller` walks the stack.
    if (descriptors[at]?.configurable === false && descriptors[at]?.writable !== true) continue;
    // Most objects are functions with only these two properties, and a descriptor is slow to get.
    if (isFunction && (key === "length" || key === "name")) {
      if (!is((object as () => void)[key], descriptors[at]?.value) && descriptors[at]?.get === undefined) return false;
    } else if (!isSame(getOwnPropertyDescriptor(object, key), descriptors[at] as PropertyDescriptor)) return false;
  }
  return true;
}

function repair({ object, prototype, keys, descriptors }: Saved): void {
  const present = ownKeys(object);
  // Keys that are out of order go as well, so that defining them again restores their order.
  let kept = 0;
  for (let at = 0; at < present.length; at += 1) {
    if (present[at] === keys[kept]) kept += 1;
    else deleteProperty(object, present[at] as PropertyKey);
  }
  for (let at = 0; at < keys.length; at += 1) {
    const key = keys[at] as PropertyKey;
    const descriptor = descriptors[at] as PropertyDescriptor;
    if (!isSame(getOwnPropertyDescriptor(object, key), descriptor)) defineProperty(object, key, descriptor);
  }
  setPrototypeOf(object, prototype);
}
