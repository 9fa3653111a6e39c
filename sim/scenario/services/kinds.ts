/** The kinds of service, by the key that selects each. `sim/services/host/kinds.ts` runs them. */
import type { FileShape } from "../reading/shape.ts";
import { serverKinds, UNSIMULATED_DAMAGE } from "./servers.ts";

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
  command: {
    omits: UNSIMULATED_DAMAGE,
    shape: {
      type: "oneOrMany",
      of: { type: "scalar" },
      keepsOne: true,
      mayBeEmpty: true,
      summary:
        "Any Linux program, which runs for real. A string is run by `sh -c`, and a list is executed directly. With an image, it replaces CMD.",
    },
  },
  ...serverKinds,
};

export const isServer = ({ kind }: { readonly kind: string }): boolean => Object.hasOwn(serverKinds, kind);

/** The keys of the kinds that start real processes. */
export const realKinds = ["command", ...Object.keys(serverKinds)];
