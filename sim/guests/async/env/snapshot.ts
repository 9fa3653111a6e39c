/**
 * Undoes what a boot's code did to the context's built-in objects, such as a polyfill on `Array.prototype` or a patched
 * `fs`, so that the context (a JavaScript realm) can be used for another boot of a simulated process.
 *
 * A snapshot records each reachable object's prototype and property descriptors, in order. It does not cover internal
 * state, such as the entries of a `Map`, private fields or closures.
 */

// Captured early, because the user's code may replace them.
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

interface SavedObject {
  readonly object: object;
  readonly prototype: object | null;
  readonly wasExtensible: boolean;
  readonly keys: readonly PropertyKey[];
  readonly descriptors: readonly PropertyDescriptor[];
}

/** Every object that properties and prototypes lead to. Getters are not called. */
export function takeSnapshot(roots: readonly unknown[]): readonly SavedObject[] {
  const reached = new Set<unknown>(roots);
  const snapshot: SavedObject[] = [];
  // The loop also visits the objects that it adds.
  for (const object of reached as Set<object>) {
    // Skips primitives.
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

/**
 * Returns false if a change cannot be undone, such as `Object.freeze`. Restoring uses no iterator and no method of an
 * array, because those may be among the things that were patched.
 */
export function restore(snapshot: readonly SavedObject[]): boolean {
  for (let at = 0; at < snapshot.length; at += 1) {
    const saved = snapshot[at] as SavedObject;
    if (isIntact(saved)) continue;
    repair(saved);
    if (!isIntact(saved)) return false;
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

function isIntact({ object, prototype, wasExtensible, keys, descriptors }: SavedObject): boolean {
  const currentKeys = ownKeys(object);
  if (currentKeys.length !== keys.length) return false;
  if (getPrototypeOf(object) !== prototype || isExtensible(object) !== wasExtensible) return false;

  const isFunction = typeof object === "function";
  for (let at = 0; at < keys.length; at += 1) {
    const key = keys[at] as PropertyKey;
    const descriptor = descriptors[at] as PropertyDescriptor;
    if (currentKeys[at] !== key) return false;

    // A frozen property cannot change. Skipping it also avoids a sloppy function's `caller`, which walks the stack.
    const isFrozen = descriptor.configurable === false && descriptor.writable !== true;
    if (isFrozen) continue;

    // Most objects are functions with only these two properties, and a descriptor is slow to get.
    const isFunctionField = isFunction && (key === "length" || key === "name");
    if (isFunctionField) {
      const hasChanged = !is((object as () => void)[key], descriptor.value);
      if (hasChanged && descriptor.get === undefined) return false;
      continue;
    }

    if (!isSame(getOwnPropertyDescriptor(object, key), descriptor)) return false;
  }
  return true;
}

function repair({ object, prototype, keys, descriptors }: SavedObject): void {
  const currentKeys = ownKeys(object);
  // Deletes added keys, and also keys that are out of order, so that defining them again restores their order.
  let matchedKeys = 0;
  for (let at = 0; at < currentKeys.length; at += 1) {
    if (currentKeys[at] === keys[matchedKeys]) matchedKeys += 1;
    else deleteProperty(object, currentKeys[at] as PropertyKey);
  }

  for (let at = 0; at < keys.length; at += 1) {
    const key = keys[at] as PropertyKey;
    const descriptor = descriptors[at] as PropertyDescriptor;
    if (!isSame(getOwnPropertyDescriptor(object, key), descriptor)) defineProperty(object, key, descriptor);
  }
  setPrototypeOf(object, prototype);
}
