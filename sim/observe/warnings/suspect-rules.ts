/** A variant whose rule is misspelt, or is never called, tests only the original protocol. */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { replacedRules } from "../../protocol/variants/inheritance.ts";
import { closest } from "../../scenario/reading/diagnostics.ts";

const SUSPECTS = Symbol("suspect rules");

/** By name: the earlier rule that it resembles, if any. A replaced rule has its own name. */
type Suspects = Map<string, string | undefined>;

const namesOf = ({ rules }: AnyProtocol): string[] => Object.keys(rules ?? {});

/** Much is cached by a protocol's identity. */
const marked = new WeakMap<AnyProtocol, AnyProtocol>();

/** Marks a user's rules that resemble another, and all that a variant adds to its base's or replaces. */
export function withSuspectRules(protocol: AnyProtocol, bundled: readonly AnyProtocol[]): AnyProtocol {
  if (!marked.has(protocol)) {
    const suspects = suspectsOf(namesOf(protocol), bundled.map(namesOf));
    for (const name of replacedRules(protocol)) if (protocol.rules?.[name] !== undefined) suspects.set(name, name);
    marked.set(protocol, suspects.size === 0 ? protocol : { ...protocol, [SUSPECTS as symbol]: suspects });
  }
  return marked.get(protocol)!;
}

function suspectsOf(names: readonly string[], bundled: readonly string[][]): Suspects {
  const inherited = bundled.filter((rules) => rules.length > 1 && rules.every((name) => names.includes(name))).flat();
  const pairs = names.flatMap((name, index) => {
    if (inherited.includes(name)) return [];
    const meant = closest(name, inherited.length > 0 ? inherited : names.slice(0, index));
    return meant === undefined && inherited.length === 0 ? [] : [[name, meant] as const];
  });
  return new Map(pairs);
}

/** Records which of the marked rules one run or exploration uses. */
export class SuspectRules {
  /** The protocol to run. */
  readonly protocol: AnyProtocol;
  readonly #unused: Map<string, string | undefined>;

  constructor(protocol: AnyProtocol) {
    this.#unused = new Map(Reflect.get(protocol, SUSPECTS) as Suspects | undefined);
    this.protocol = this.#unused.size === 0 ? protocol : { ...protocol, rules: this.#watched(protocol.rules) };
  }

  #watched(rules: Record<string, unknown>): object {
    const descriptors = Object.getOwnPropertyDescriptors(rules);
    for (const name of this.#unused.keys()) {
      const get = (): unknown => {
        this.#unused.delete(name);
        return rules[name];
      };
      // A later version of the protocol copies the table, which is not a use of a function.
      const value = function (this: unknown, ...given: unknown[]): unknown {
        return Reflect.apply(get() as () => unknown, this, given);
      };
      descriptors[name] = {
        enumerable: true,
        ...(typeof descriptors[name]?.value === "function" ? { value } : { get }),
      };
    }
    return Object.defineProperties({}, descriptors);
  }

  remarks(): Remark[] {
    return [...this.#unused].map(([name, meant]) => remark("protocol.unusedRule", name, { meant }));
  }
}
