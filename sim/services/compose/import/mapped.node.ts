/** What a Compose project and its services become in a scenario. */
import { join, relative, sep } from "node:path";
import type { Fields } from "../values.ts";
import type { Container } from "./container.node.ts";

export interface Mapped {
  /** The keys of the service in the scenario. */
  readonly keys: Fields;
  /** Sentences that tell the user what to know about the import. */
  readonly notes: readonly string[];
  /** Sentences that tell the user what to install or create before the service can run. */
  readonly missing?: readonly string[];
  /** The text of its generated env file, if it has one. */
  readonly envText?: string;
}

export interface Plan {
  /** The scenario's `folder`. */
  readonly root: string;
  /** The scenario's `services` or `compose` key. */
  readonly keys: Fields;
  /** Set if the project's own suite can run in one of its services. */
  readonly test?: Fields | undefined;
  /** The containers that the first test may call. */
  readonly called: readonly Container[];
  readonly notes: readonly string[];
  /** The entries under the scenario's `services`, by name. */
  readonly services: ReadonlyMap<string, Mapped>;
  /** The command-line flags that the first run needs. */
  readonly flags?: readonly string[];
}

export interface Paths {
  /** Converts a path to the scenario's form, such as `./db/schema.sql`. */
  readonly written: (path: string) => string;
  /** Converts a path to the form that a program sees, such as `/app/db/schema.sql`. */
  readonly seen: (path: string) => string;
}

export function pathsFrom(root: string): Paths {
  const below = (path: string): string => relative(root, path).replaceAll(sep, "/");
  return {
    written: (path) => (below(path) === "" ? "." : below(path).replace(/^(?!\.\.(\/|$))/, "./")),
    seen: (path) => join("/app", below(path)).replaceAll(sep, "/"),
  };
}
