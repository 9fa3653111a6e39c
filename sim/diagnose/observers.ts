/** The observers of a run that is reviewed for a user. Those added here rerun it, so `observe` cannot list them. */
import { OBSERVERS } from "../observe/index.ts";
import type { ObserverList } from "../run/observer.ts";
import { observeSpread } from "./spread/observer.ts";

export const DIAGNOSING_OBSERVERS: ObserverList = [...OBSERVERS, { observe: observeSpread, purposes: ["report"] }];
