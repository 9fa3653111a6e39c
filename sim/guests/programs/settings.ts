/** What a container's settings change in a boot. */
import { RESOURCES, type Limits } from "../../scenario/services/limits.ts";
import type { Operation } from "./messages.ts";

/** `enum init` in `native/common/shared.h`. */
const INITS = ["absent", "forwards", "isFirst"] as const;
/** Linux's `fs.nr_open`. */
const MAX_NOFILE = 1 << 20;

export interface Settings {
  readonly init?: (typeof INITS)[number];
  readonly isStdinOpen?: boolean | undefined;
  readonly limits?: Limits | undefined;
}

/** The stack's size is fixed, so its limit is too. */
export function settingsOperation(settings: Settings, hasPublishedPorts: boolean): Operation {
  const { init = "absent", isStdinOpen = false, limits = {} } = settings;
  const numbers = RESOURCES.flatMap((name, resource) => {
    const limit = name === "stack" ? undefined : limits[name];
    const bounded = (value: number): number => (name === "nofile" && value < 0 ? MAX_NOFILE : value);
    return limit === undefined ? [] : [resource, bounded(limit.soft), bounded(limit.hard)];
  });
  const data = Buffer.from(BigInt64Array.from(numbers, BigInt).buffer);
  return { kind: "settings", values: [INITS.indexOf(init), isStdinOpen, hasPublishedPorts], data };
}
