/** What a scenario asks of a Compose project, and what `sim/services/compose` makes of the project's files. */
import type { Diagnostic } from "../reading/diagnostics.ts";
import type { Source } from "../reading/document.ts";

/** The value of `compose`, and what the scenario's own `services` change. */
export interface ComposeRequest {
  readonly files: readonly string[];
  readonly profiles?: readonly string[];
  readonly env?: { readonly [name: string]: string };
  readonly without?: readonly string[];
  readonly unshared?: readonly string[];
  readonly counts?: { readonly [service: string]: number };
  /** The services that run as an installed server, or with `run`, in place of their image. */
  readonly replaced?: readonly string[];
  /** `test.service`, which need not be one that runs. */
  readonly testService?: string | undefined;
}

export interface Place {
  readonly source: Source;
  readonly from: number;
  readonly to: number;
}

export interface ComposedService {
  readonly name: string;
  /** As a scenario writes them. */
  readonly keys: { readonly [key: string]: unknown };
  /** Where one of those keys comes from, or else the service. */
  readonly placeOf: (key?: string) => Place;
}

export interface Composed {
  readonly services: readonly ComposedService[];
  /** The names of all services, as the Compose files write them. */
  readonly names: readonly string[];
  /** The services whose profiles are not active. */
  readonly inactive: readonly string[];
  readonly problems: readonly Diagnostic[];
  readonly warnings: readonly string[];
  /** The values that no shared file may show. */
  readonly secrets: readonly string[];
}
