/**
 * The facts that a run covered. Outcomes and journals hold each as a key, so that a tally can count equal facts and old
 * journals stay readable. Only this file writes and reads those keys.
 */
type NamedKind =
  | ("emit" | "sometimes" | "reached" | "fault" | "additional")
  | CodePath["kind"]
  | ("uses" | "invokes" | "exempt" | "onSlowLinks");

/** A rule or a handler of a protocol. */
export interface CodePath {
  readonly kind: "message" | "request" | "timer" | "rule";
  readonly name: string;
}

export type CoveredFact =
  | { readonly kind: NamedKind; readonly name: string }
  /** `value` is JSON. */
  | { readonly kind: "sets"; readonly path: string; readonly value: string }
  /** A service sent the statement, or was interrupted before or after it took effect. */
  | { readonly kind: "statement" | "before" | "after"; readonly service: string; readonly statement: string }
  | { readonly kind: "target"; readonly fault: string; readonly service: string };

/** In how many runs each fact held, by its key. */
export type CoveredRuns = { readonly [key: string]: number };

type Kind = CoveredFact["kind"];

const prefixOf = (kind: Kind): string => (kind === "onSlowLinks" ? `${kind}:` : `${kind} `);

export function coveredKey(fact: CoveredFact): string {
  const prefix = prefixOf(fact.kind);
  if ("name" in fact) return prefix + fact.name;
  if (fact.kind === "sets") return `${prefix}${fact.path}=${fact.value}`;
  return fact.kind === "target"
    ? `${prefix}${fact.fault} ${fact.service}`
    : `${prefix}${fact.service} ${fact.statement}`;
}

function factOf(kind: Kind, rest: string): CoveredFact {
  const at = rest.indexOf(kind === "sets" ? "=" : " ");
  const first = rest.slice(0, at);
  const second = rest.slice(at + 1);
  if (kind === "sets") return { kind, path: first, value: second };
  if (kind === "target") return { kind, fault: first, service: second };
  if (kind === "statement" || kind === "before" || kind === "after") return { kind, service: first, statement: second };
  return { kind, name: rest };
}

export const runsWith = (covered: CoveredRuns, fact: CoveredFact): number => covered[coveredKey(fact)] ?? 0;

export function coveredFacts<One extends Kind>(covered: CoveredRuns, kind: One) {
  const prefix = prefixOf(kind);
  return Object.entries(covered)
    .filter(([key]) => key.startsWith(prefix))
    .map(([key, runs]) => ({ ...factOf(kind, key.slice(prefix.length)), runs })) as Counted<CoveredFact, One>[];
}

type Counted<Fact extends CoveredFact, One extends Kind> = Fact extends unknown
  ? One extends Fact["kind"]
    ? Fact & { readonly runs: number }
    : never
  : never;

const BEHAVIOUR = (["statement", "before", "after", "reached", "sometimes", "emit"] as const).map(prefixOf);

/** Whether the fact is about what the system did, and not about the faults that a hunt chose. */
export const isBehaviour = (key: string): boolean => BEHAVIOUR.some((prefix) => key.startsWith(prefix));

const CODE_PATHS = (["message", "request", "timer", "rule"] as const).map(prefixOf);

export const isCodePath = (key: string): boolean => CODE_PATHS.some((prefix) => key.startsWith(prefix));

export const namedKeys = (kind: NamedKind, names: Iterable<string>): string[] =>
  Array.from(names, (name) => coveredKey({ kind, name }));
