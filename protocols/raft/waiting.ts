/** The client requests that wait for their entries to be applied, in an array ordered by log index. */
import type { Request } from "../../sim/protocol.ts";
import { isRetryOf } from "../consensus/index.ts";
import type { State } from "./state.ts";

export function waitAt(state: State, index: number, request: Request): void {
  if (state.waiting.length === 0) state.waitingFrom = index;
  if (index >= state.waitingFrom) state.waiting[index - state.waitingFrom] = request;
}

/**
 * If the request is a retry of one that is waiting, it replaces that one and needs no new entry. Returns whether it is.
 */
export function joinWaiting({ waiting }: State, request: Request): boolean {
  if (request.attempt === 1) return false;
  const position = waiting.findLastIndex((earlier) => earlier !== undefined && isRetryOf(request, earlier));
  if (position >= 0 && request.attempt > waiting[position]!.attempt) waiting[position] = request;
  return position >= 0;
}

/** Removes and returns the request that waits at an index, if any. Callers must pass indexes in increasing order. */
export function takeWaiting(state: State, index: number): Request | undefined {
  const { waiting } = state;
  const position = index - state.waitingFrom;
  if (position < 0 || position >= waiting.length) return undefined;
  const request = waiting[position];
  waiting[position] = undefined;
  // Trim the array only when half of it is done, because shifting on every reply would be slow under a long backlog.
  if (2 * (position + 1) >= waiting.length) {
    state.waiting = waiting.slice(position + 1);
    state.waitingFrom = index + 1;
  }
  return request;
}

export const allWaiting = (state: State): Request[] => state.waiting.filter((request) => request !== undefined);
