/** Which hooks of an invariant a run has called. */
import type { Invariant } from "../../protocol.ts";

export interface HookUse {
  readonly invariant: Invariant;
  /** By name, such as `onReply` or `onEvent.elected`. */
  readonly declared: readonly string[];
  readonly idle: readonly string[];
}

export const eventHook = (event: string): string => `onEvent.${event}`;

export const hooksOf = (invariant: Invariant): string[] => [
  ...(["onChange", "onClientChange", "onReply", "onEnd"] as const).filter((hook) => invariant[hook] !== undefined),
  ...Object.keys(invariant.onEvent ?? {}).map(eventHook),
];
