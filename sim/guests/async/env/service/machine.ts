/** The test's clients share one context. Each call carries its machine in its asynchronous scope. */
import { current } from "../scheduling/tasks.ts";

const KEY = {};

export const currentMachine = (): string | undefined => current.scope?.get(KEY) as string | undefined;

export function enterMachine(machine: string): void {
  current.scope = new Map([[KEY, machine]]);
}
