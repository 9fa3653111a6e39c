/** What a Compose project and its services become in a scenario. */
import { join, relative, sep } from "node:path";
import type { Fields } from "../values.ts";
import type { Container } from "./container.node.ts";

export interface Mapped {
  /** Those of the scenario's service. */
  readonly keys: Fields;
  /** What the user should know, as sentences. */
  readonly notes: readonly string[];
  /** What the user must install or create before it can run, as sentences. */
  readonly missing?: readonly string[];
}

export interface Plan {
  /** The scenario's `folder`. */
  readonly root: string;
  /** Its `services` or `compose`. */
  readonly keys: Fields;
  /** Set if the project's own suite can run in one of its services. */
  readonly test?: Fields | undefined;
  /** Those that the first test may call. */
  readonly called: readonly Container[];
  readonly notes: readonly string[];
  /** Those under `services`. */
  readonly services: ReadonlyMap<string, Mapped>;
  /** What the first run needs. */
  readonly flags?: readonly string[];
}

export interface Paths {
  /** As the scenario writes it: `./db/schema.sql`. */
  readonly written: (path: string) => string;
  /** As a program sees it: `/app/db/schema.sql`. */
  readonly seen: (path: string) => string;
}

export function pathsFrom(root: string): Paths {
  const below = (path: string): string => relative(root, path).replaceAll(sep, "/");
  return {
    written: (path) => (below(path) === "" ? "." : below(path).replace(/^(?!\.\.(\/|$))/, "./")),
    seen: (path) => join("/app", below(path)).replaceAll(sep, "/"),
  };
}
