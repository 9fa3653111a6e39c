/** Where each mutant of the gossip protocols is caught, and by what. */
const history = (name: string): string => `test/protocols/mutant-histories/gossip/${name}.yaml`;

interface Hunt {
  readonly scenario: string;
  readonly by: readonly string[];
}

export const gossipHunts: { readonly [mutant: string]: Hunt } = {
  "gossip-rumours/gives-up-at-once": { scenario: history("rumours-alone"), by: ["rumour.residue"] },
  "gossip-rumours/nobody-tells-the-last": { scenario: history("pushed"), by: ["converged"] },
  "gossip-rumours/last-heard-wins": { scenario: "scenarios/gossip/random-faults.yaml", by: ["nobody unlearns"] },
  "gossip-rumours/ties-not-broken": { scenario: history("stopped-clocks"), by: ["converged"] },
  "gossip-rumours/compares-keys-alone": { scenario: history("compared"), by: ["converged"] },
  "gossip-rumours/duplicate-written-again": { scenario: history("late-duplicate"), by: ["readYourWrites"] },
  "gossip-plumtree/takes-it-for-granted": { scenario: history("lossy-tree"), by: ["converged"] },
  "gossip-plumtree/pruned-is-forgotten": { scenario: history("lossy-tree"), by: ["converged"] },
  "gossip-plumtree/asks-once": { scenario: history("lossy-tree"), by: ["converged"] },
  "gossip-plumtree/silence-is-fine": { scenario: history("leavers"), by: ["neighbours know each other"] },
  "gossip-swim/old-suspicion-counts": { scenario: history("members"), by: ["news is never older"] },
  "gossip-swim/same-incarnation": { scenario: history("members"), by: ["refutations raise the incarnation"] },
  "gossip-swim/refutes-outdated-accusations": {
    scenario: history("members"),
    by: ["refutations raise the incarnation"],
  },
  "gossip-swim/accuses-new-incarnation": { scenario: history("restart-during-probe"), by: ["suspicion.count"] },
  "gossip-swim/merges-deaths": { scenario: history("healed-partition"), by: ["detection.count"] },
  "gossip-swim/dead-come-back": { scenario: history("members"), by: ["the dead stay dead"] },
  "gossip-swim/tells-the-same-for-ever": { scenario: history("two-crashes"), by: ["converged"] },
  "gossip-swim/help-not-passed-on": { scenario: "scenarios/gossip/one-bad-link.yaml", by: ["suspicion.count"] },
  "gossip-swim/never-in-doubt": { scenario: history("slow-member"), by: ["detection.falseAlarms"] },
};
