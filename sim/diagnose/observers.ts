/** The observers of a run that is reviewed for a user. Those added here rerun it, so `observe` cannot list them. */
import { OBSERVERS } from "../run/observers/index.ts";
import type { ObserverList } from "../run/observers/observer.ts";
import { observeSpread } from "../run/observers/replication/spread.ts";

export const DIAGNOSING_OBSERVERS: ObserverList = [...OBSERVERS, { observe: observeSpread, purposes: ["report"] }];
