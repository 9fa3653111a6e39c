/** The kinds of service, by the key that selects each. `sim/guests/services/kinds.ts` runs them. */
import type { FileShape } from "../reading/shape.ts";
import { serverKinds } from "./servers.ts";

export interface ServiceKindFormat {
  readonly shape: FileShape;
  /** The kinds of fault that it cannot model, which random schedules do not aim at it. */
  readonly omits?: readonly string[];
  /** The events that it emits, which a fault's `when` may name. */
  readonly events?: readonly string[];
  /** Those of its events at which random schedules inject faults. */
  readonly faultPoints?: readonly string[];
}

export const serviceKinds: { readonly [key: string]: ServiceKindFormat } = {
  run: {
    shape: { type: "text", summary: "The entry file, in TypeScript or JavaScript. It starts as with `node FILE`." },
  },
  ...serverKinds,
};
