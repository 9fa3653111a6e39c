/** What a Compose service becomes in a scenario. */
import type { Fields } from "./values.ts";

export interface Mapped {
  /** Those of the scenario's service. */
  readonly keys: Fields;
  /** What the user should know or do, as sentences. */
  readonly notes: readonly string[];
  /** The port and path at which the first test calls it, such as `3000/health`. */
  readonly endpoint?: string | undefined;
}

export interface Paths {
  /** As the scenario writes it: `./db/schema.sql`. */
  readonly written: (path: string) => string;
  /** As a program sees it: `/app/db/schema.sql`. */
  readonly seen: (path: string) => string;
}
