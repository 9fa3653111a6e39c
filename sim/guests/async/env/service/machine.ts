/** The test's clients share one context. Each call carries its machine in its asynchronous scope. */
import { current } from "../scheduling/tasks.ts";

const KEY = {};
const CALL = {};

export const currentMachine = (): string | undefined => current.scope?.get(KEY) as string | undefined;

export const currentCall = (): number | undefined => current.scope?.get(CALL) as number | undefined;

export function enterCall(call: number, machine: string): void {
  current.scope = new Map<object, unknown>([
    [KEY, machine],
    [CALL, call],
  ]);
}
