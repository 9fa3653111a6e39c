/** Which hooks of an invariant a run has called. */
import type { Invariant } from "../../protocol.ts";

export interface HookUse {
  readonly invariant: Invariant;
  /** By name, such as `onReply` or `onEvent.elected`. */
  readonly declared: readonly string[];
  readonly idle: readonly string[];
}

export const eventHook = (event: string): string => `onEvent.${event}`;

const HOOKS = ["onChange", "onClientChange", "onReply", "onEnd"] as const;

/** Members that are named like a hook and are none, such as `onFinish`. */
export const unknownHooksOf = (invariant: Invariant): string[] =>
  Object.keys(invariant).filter((key) => key.startsWith("on") && ![...HOOKS, "onEvent", "onceShown"].includes(key));

export const hooksOf = (invariant: Invariant): string[] => [
  ...HOOKS.filter((hook) => invariant[hook] !== undefined),
  ...Object.keys(invariant.onEvent ?? {}).map(eventHook),
];
