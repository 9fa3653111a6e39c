/** For each mutant of causal-store: a scenario that exposes it, and the check that must catch it. */
const history = (name: string): string => `test/protocols/mutant-histories/causal-store/${name}.yaml`;
const unsafeTime = { scenario: history("scalar"), by: ["the stable time is safe"] };

export const causalStoreHunts = {
  "causal-store/clock-moves-backwards": unsafeTime,
  "causal-store/read-dependencies-omitted": { scenario: history("vector"), by: ["causalConvergence"] },
  "causal-store/newer-version-meets-dependency": {
    scenario: history("explicit"),
    by: ["dependencies are visible first"],
  },
  "causal-store/heartbeat-overtakes-writes": unsafeTime,
  "causal-store/stable-time-of-one-partition": unsafeTime,
  "causal-store/session-stable-time-ignored": { scenario: history("one-partition-behind"), by: ["causalConvergence"] },
};
