/** What refutes a history, as people are told it. */
import type { Operation } from "../check/index.ts";
import type { Brief } from "../check/verdict.ts";

export const briefText = ({ read = "", rest }: Brief): string => read + rest;

/** In the order in which they began. Where no circle tells it, the one that cannot be explained stays last. */
export function inTime(refuting: readonly Operation[], isCircle: boolean): Operation[] {
  const end = isCircle ? refuting.length : -1;
  return [...refuting.slice(0, end).sort((a, b) => a.invoked - b.invoked), ...refuting.slice(end)];
}

/** Keys by which some transactions can have to do with each other: one of them wrote there, and another was there, too. */
export function keysBetween(transactions: readonly Operation[]): ReadonlySet<string> {
  const keys = new Map<string, { isWritten: boolean; readonly by: Set<Operation> }>();
  for (const one of transactions) {
    for (const [f, key] of (one.input ?? []) as readonly (readonly [string, string])[]) {
      const known = keys.get(key) ?? { isWritten: false, by: new Set() };
      keys.set(key, known);
      known.by.add(one);
      known.isWritten ||= f !== "r";
    }
  }
  return new Set([...keys].flatMap(([key, { isWritten, by }]) => (isWritten && by.size > 1 ? [key] : [])));
}

/** Adya's classes of circles, each with what it is known for (Adya 1999; Berenson et al. 1995; Elle 2020). */
const KNOWN_FOR: { readonly [name: string]: string } = {
  G0: "dirty writes",
  G1c: "circular information flow",
  "G-single": "read skew",
  "G-nonadjacent": "long fork",
  "G2-item": "write skew",
};
const BY: { readonly [variant: string]: string } = { "-process": "session order", "-realtime": "real-time order" };

/** `G2-item (write skew)`, or the checker's own heading. Undefined unless the failure's sentence lists a cycle. */
export function circleName({ anomaly = "", title }: { anomaly?: string | undefined; title?: string | undefined } = {}): string | undefined {
  const [, name = "", variant] = /^(.*?)(-process|-realtime)?$/.exec(anomaly) ?? [];
  if (!Object.hasOwn(KNOWN_FOR, name)) return title;
  return `${anomaly} (${variant === undefined ? KNOWN_FOR[name] : `a cycle that includes ${BY[variant]}`})`;
}
