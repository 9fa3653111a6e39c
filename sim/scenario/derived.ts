/** Which top-level keys a derived scenario drops. It keeps every key that has no row here. */

export type Derivation =
  /** The run with an outage's fix or a question's change. It gets its own `expect`. */
  | "secondRun"
  /** The runs of `hunt --vary`. */
  | "varied"
  /** A shrunk failure, and one that does not need its monitoring. */
  | "shrunk"
  | "shrunkUnmonitored"
  | "live"
  /** The settings by which two runs are compared. */
  | "compared";

const DROPPED_BY: { readonly [key: string]: readonly Derivation[] } = {
  version: ["compared"],
  writtenBy: ["compared"],
  name: ["compared"],
  description: ["live", "compared"],
  catches: ["live", "compared"],
  expect: ["secondRun", "compared"],
  guarantees: ["compared"],
  requiredInvariants: ["compared"],
  sometimes: ["secondRun", "shrunk", "shrunkUnmonitored", "compared"],
  experiment: ["secondRun", "shrunk", "shrunkUnmonitored", "compared"],
  incident: ["secondRun", "varied", "shrunk", "shrunkUnmonitored", "live", "compared"],
  question: ["secondRun", "varied", "shrunk", "shrunkUnmonitored", "live", "compared"],
  cost: ["shrunk", "shrunkUnmonitored"],
  alerts: ["shrunkUnmonitored"],
  monitoring: ["shrunkUnmonitored"],
  slo: ["shrunkUnmonitored"],
};

export const keysDroppedBy = (derivation: Derivation): string[] =>
  Object.keys(DROPPED_BY).filter((key) => DROPPED_BY[key]!.includes(derivation));
