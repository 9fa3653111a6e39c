/** The one way from a scenario's text or data to a `Scenario`. */
import type { AnyProtocol } from "../protocol.ts";
import { parseScenario, type ParseContext } from "./parse.ts";
import type { Scenario } from "./scenario.ts";

/** The protocols that a scenario may name, with the user's model and invariants attached. */
export type Registry = Readonly<Record<string, AnyProtocol>>;

/** A scenario's text with all that it refers to. Only a text that a user wrote needs `bundled` and `files`. */
export interface Source extends Pick<ParseContext, "file" | "bundled" | "files" | "writtenBy"> {
  readonly text: string;
  readonly protocols: Registry;
}

export type Changes = Pick<ParseContext, "overrides" | "seed" | "mutant" | "isOneRun" | "isReal">;

/** Throws an InputError with every error in the text. */
export function load(source: Source, changes: Changes = {}): Scenario {
  const { text, file, protocols, bundled, files, writtenBy } = source;
  const { overrides, seed, mutant, isOneRun, isReal } = changes;
  const find = (name: string) => (Object.hasOwn(protocols, name) ? protocols[name] : undefined);
  const protocolNames = Object.keys(protocols);
  return parseScenario(text, {
    file,
    protocols: find,
    protocolNames,
    bundled,
    files,
    writtenBy,
    overrides,
    seed,
    mutant,
    isOneRun,
    isReal,
  });
}

/** For a scenario that we generated for one protocol, whatever name it has there: its data, or the text of its file. */
export function loadFor(
  protocol: AnyProtocol,
  generated: object | string,
  file = "-",
  changes: Changes = {},
): Scenario {
  return parseScenario(generated, { ...changes, file, protocols: () => protocol, protocolNames: [protocol.name] });
}
