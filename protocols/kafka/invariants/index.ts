import type { Invariant } from "../../../sim/protocol.ts";
import * as consumers from "./consumers.ts";
import { noHangingTransactions, retention } from "./expiry.ts";
import { atomicTransactions, exactlyOnce, noDuplicates, producerFencing, producerOrder } from "./producers.ts";
import { candidateCompleteness, consistentRead, fetchFencing, leaderCompleteness, logMatching } from "./replication.ts";

export const invariants: readonly Invariant[] = [
  leaderCompleteness,
  candidateCompleteness,
  logMatching,
  fetchFencing,
  consistentRead,
  noDuplicates,
  producerOrder,
  producerFencing,
  atomicTransactions,
  exactlyOnce,
  noHangingTransactions,
  retention,
  consumers.exclusiveAssignment,
  consumers.generationFencing,
  consumers.atLeastOnce,
  consumers.cleanHandoff,
  consumers.pollLiveness,
  consumers.lagIdentity,
  consumers.windowConservation,
  consumers.watermarkBound,
  consumers.windowLiveness,
  consumers.schemaCompatibility,
];
