/** Where each mutant of the quorum stores is caught, and by what. */
const history = (name: string): string => `test/protocols/mutant-histories/quorum-store/${name}.yaml`;

const example = (name: string): string => `protocols/quorum-store/textbook/${name}.yaml`;

interface Hunt {
  readonly scenario: string;
  readonly by: readonly string[];
}

const lastWriter: { readonly [mutant: string]: Hunt } = {
  "fallback-counted-twice": { scenario: example("sloppy-counts-distinct-nodes"), by: ["enough replicas hold it"] },
  "fallbacks-count-as-primaries": { scenario: example("primary-write-quorum"), by: ["enough replicas hold it"] },
  "request-level-ignored": { scenario: example("level-of-each-operation"), by: ["enough replicas hold it"] },
  "repair-skips-a-replica": { scenario: example("repair-reaches-every-replica"), by: ["returns"] },
  "replacement-starts-empty": { scenario: example("replace-dead-node"), by: ["returns"] },
  "one-acknowledgement-short": { scenario: history("storm"), by: ["enough replicas hold it"] },
  "last-heard-wins": { scenario: history("storm"), by: ["versions never go back"] },
  "virtual-nodes-counted": { scenario: history("trees-alone"), by: ["converged"] },
  "hints-count-as-replicas": { scenario: history("strict-quorums"), by: ["enough replicas hold it"] },
  "nothing-saved": { scenario: history("power-cut"), by: ["nothing acknowledged is lost"] },
  "hints-not-saved": { scenario: history("hints-alone"), by: ["converged"] },
  "hints-sent-are-delivered": { scenario: history("hints-alone"), by: ["converged"] },
  "handoff-stamps-anew": { scenario: history("hints-alone"), by: ["writes.lost"] },
  "trees-of-keys-alone": { scenario: history("trees-alone"), by: ["converged"] },
  "trees-without-tombstones": { scenario: history("trees-alone"), by: ["converged"] },
  "tombstones-dropped-early": { scenario: history("short-grace"), by: ["nothing deleted comes back"] },
  "ties-not-broken": { scenario: history("stopped-clocks"), by: ["converged"] },
  "equal-tombstones-not-ordered": { scenario: history("equal-tombstones"), by: ["converged"] },
  "late-is-failed": { scenario: history("strict-quorums"), by: ["linearizable"] },
  "answers-counted-twice": { scenario: history("strict-quorums"), by: ["linearizable"] },
  "answers-before-repair": { scenario: history("strict-quorums"), by: ["linearizable"] },
  "takes-its-place-at-once": { scenario: history("newcomers"), by: ["readYourWrites"] },
  "news-of-members-ignored": { scenario: history("newcomers"), by: ["readYourWrites"] },
  "plans-for-last-ring-only": { scenario: history("overlapping-joins"), by: ["writes reach pending replicas"] },
  "sessions-take-what-comes": { scenario: history("sessions"), by: ["readYourWrites", "monotonicReads"] },
  "sessions-compare-timestamps-only": { scenario: history("equal-timestamps"), by: ["monotonicReads"] },
  "waits-for-purged-tombstone": {
    scenario: history("purged-tombstones"),
    by: ["no read waits for a purged tombstone"],
  },
  "counts-acks-of-earlier-attempts": { scenario: history("late-acknowledgement"), by: ["enough replicas hold it"] },
  "former-replicas-serve-reads": { scenario: history("outdated-ring"), by: ["linearizable"] },
  "stamped-by-clocks-alone": { scenario: history("sessions"), by: ["readYourWrites"] },
  "nothing-goes-along": {
    scenario: "scenarios/quorum-store/sessions.yaml",
    by: ["monotonicWrites", "writesFollowReads"],
  },
  "failed-cas-forgotten": { scenario: history("read-after-failed-cas"), by: ["monotonicReads"] },
  "duplicate-written-again": { scenario: history("late-duplicate"), by: ["readYourWrites"] },
  "asked-again-written-again": { scenario: history("sessions"), by: ["monotonicReads", "readYourWrites"] },
};

const siblings: { readonly [mutant: string]: Hunt } = {
  "fallback-counted-twice": { scenario: history("sloppy-carts"), by: ["enough replicas hold it"] },
  "fallbacks-count-as-primaries": { scenario: history("sloppy-carts"), by: ["enough replicas hold it"] },
  "delete-forgets-the-key": {
    scenario: history("sloppy-carts"),
    by: ["versions never go back", "enough replicas hold it"],
  },
  "one-acknowledgement-short": { scenario: history("carts"), by: ["enough replicas hold it"] },
  "virtual-nodes-counted": { scenario: history("carts"), by: ["converged"] },
  "hints-count-as-replicas": { scenario: history("carts"), by: ["enough replicas hold it"] },
  "nothing-saved": { scenario: history("burnt-disk"), by: ["eventual"] },
  "nothing-was-seen": { scenario: history("carts"), by: ["eventual"] },
  "everything-was-seen": { scenario: history("carts"), by: ["eventual"] },
  "counts-are-summed": { scenario: history("carts"), by: ["eventual", "versions never go back"] },
  "actor-comes-back": { scenario: history("burnt-disk"), by: ["eventual"] },
  "dots-told-before-saved": { scenario: history("slow-disks"), by: ["eventual"] },
  "contexts-are-pruned": { scenario: history("carts"), by: ["eventual"] },
  "equal-vectors-not-merged": { scenario: history("equal-vectors"), by: ["converged"] },
  "asked-again-written-again": { scenario: history("carts"), by: ["eventual"] },
};

const named = (protocol: string, hunts: { readonly [mutant: string]: Hunt }): [string, Hunt][] =>
  Object.entries(hunts).map(([mutant, hunt]) => [`${protocol}/${mutant}`, hunt]);

export const quorumStoreHunts: { readonly [mutant: string]: Hunt } = Object.fromEntries([
  ...named("quorum-store", lastWriter),
  ...named("quorum-store-siblings", siblings),
]);
