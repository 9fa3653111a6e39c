/**
 * One record for each kind of fault. Its behaviour is in `sim/world/faults`, whose registry must list the same kinds to
 * compile. Other code selects kinds by their traits instead of listing them.
 */
import type { FaultRecord } from "./record.ts";

const records = {
  partition: {
    noun: "partition",
    phrase: "detailed",
    effect: "partition",
    needs: "message",
    random: "custom",
    onRealHost: true,
    inMaelstrom: true,
    isPairwise: true,
    shrinkRank: 4,
  },
  isolate: {
    noun: "isolation",
    phrase: ({ nodes, isOne }) => `${nodes} ${isOne ? "is" : "are"} isolated from all other nodes`,
    effect: "partition",
    needs: "message",
    random: "custom",
    onRealHost: true,
    inMaelstrom: true,
    burstRank: 4,
    shrinkRank: 2,
  },
  block: {
    noun: "one-way partition",
    phrase: "detailed",
    effect: "partition",
    needs: "message",
    random: "custom",
    onRealHost: true,
    inMaelstrom: true,
    burstRank: 5,
    shrinkRank: 6,
  },
  bridge: {
    noun: "bridge partition",
    phrase: "detailed",
    effect: "partition",
    needs: "message",
    random: "custom",
    onRealHost: true,
    inMaelstrom: true,
    isPairwise: true,
    shrinkRank: 9,
  },
  ring: {
    noun: "ring partition",
    phrase: "detailed",
    effect: "partition",
    needs: "message",
    random: "custom",
    onRealHost: true,
    inMaelstrom: true,
    isPairwise: true,
    shrinkRank: 10,
  },
  slow: {
    noun: "added latency",
    phrase: "detailed",
    effect: "delay",
    needs: "message",
    random: "custom",
    onRealHost: true,
    inMaelstrom: true,
    samplesMessages: true,
    shrinkRank: 8,
  },
  flaky: {
    noun: "packet loss",
    phrase: "detailed",
    effect: "messages",
    needs: "message",
    random: "custom",
    onRealHost: true,
    inMaelstrom: true,
    samplesMessages: true,
    shrinkRank: 7,
  },
  duplicate: {
    noun: "message duplication",
    phrase: "detailed",
    effect: "messages",
    needs: "message",
    random: "custom",
    onRealHost: false,
    inMaelstrom: false,
    samplesMessages: true,
  },
  corrupt: {
    noun: "message corruption",
    phrase: "detailed",
    effect: "messages",
    needs: "message",
    random: "custom",
    onRealHost: false,
    inMaelstrom: false,
  },
  burst: {
    noun: "bursty packet loss",
    phrase: "detailed",
    effect: "messages",
    needs: "message",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
    samplesMessages: true,
  },
  clog: {
    noun: "network stall",
    phrase: "detailed",
    effect: "delay",
    needs: "message",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
    burstRank: 6,
  },
  swizzle: {
    noun: "staggered network stall",
    phrase: "detailed",
    effect: "delay",
    needs: "message",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
    isPairwise: true,
  },
  crash: {
    noun: "crash",
    phrase: "detailed",
    effect: "shutdown",
    keyNeeds: { lose: "disk" },
    random: "custom",
    onRealHost: true,
    inMaelstrom: false,
    burstRank: 1,
    shrinkRank: 1,
  },
  restart: {
    noun: "restart",
    phrase: ({ nodes, isOne }) => `${nodes} ${isOne ? "restarts" : "restart"}`,
    effect: "shutdown",
    random: "custom",
    onRealHost: true,
    inMaelstrom: false,
    burstRank: 2,
    shrinkRank: 5,
  },
  pause: {
    noun: "pause",
    phrase: ({ nodes, isOne }) => `${nodes} ${isOne ? "is" : "are"} paused`,
    effect: "freeze",
    random: "custom",
    onRealHost: true,
    inMaelstrom: true,
    burstRank: 3,
    shrinkRank: 3,
  },
  slowCpu: {
    noun: "CPU slowdown",
    phrase: ({ nodes, isOne, parameter }) =>
      `${nodes} ${isOne ? "takes" : "take"} ${parameter("by")}× as long to process each message`,
    effect: "delay",
    needs: "message",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
  },
  skew: {
    noun: "clock skew",
    phrase: "detailed",
    effect: "clock",
    keyNeeds: { by: "clock" },
    random: "custom",
    onRealHost: false,
    inMaelstrom: false,
  },
  diskSlow: {
    noun: "disk slowdown",
    phrase: "detailed",
    effect: "delay",
    needs: "disk",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
  },
  diskStall: {
    noun: "disk stall",
    phrase: "detailed",
    effect: "delay",
    needs: "disk",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
    burstRank: 7,
  },
  diskFull: {
    noun: "disk-full fault",
    phrase: "detailed",
    effect: "diskFailure",
    needs: "disk",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
  },
  diskError: {
    noun: "sync-error fault",
    phrase: "detailed",
    effect: "diskFailure",
    needs: "disk",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
  },
  bitrot: {
    noun: "bitrot",
    phrase: "detailed",
    effect: "diskDamage",
    needs: "disk",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
  },
  lostWrite: {
    noun: "lost-write fault",
    phrase: "detailed",
    effect: "diskFailure",
    needs: "disk",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
  },
  misdirected: {
    noun: "misdirected-write fault",
    phrase: "detailed",
    effect: "diskFailure",
    needs: "disk",
    random: "custom",
    onRealHost: false,
    inMaelstrom: true,
  },
  join: {
    noun: "join",
    phrase: ({ nodes, isOne }) => `${nodes} ${isOne ? "joins" : "join"} the cluster`,
    effect: "membership",
    random: "protocol",
    onRealHost: false,
    inMaelstrom: true,
  },
  leave: {
    noun: "leave",
    phrase: ({ nodes, isOne }) => `${nodes} ${isOne ? "leaves" : "leave"} the cluster`,
    effect: "membership",
    random: "protocol",
    onRealHost: false,
    inMaelstrom: true,
  },
  upgrade: {
    noun: "upgrade",
    phrase: ({ nodes, isOne, parameter }) =>
      `${nodes} ${isOne ? "restarts" : "restart"} with version ${parameter("to")}`,
    effect: "shutdown",
    random: "protocol",
    onRealHost: false,
    inMaelstrom: true,
  },
  kill: {
    noun: "kill",
    phrase: ({ nodes, isOne }) => `${nodes} ${isOne ? "is" : "are"} killed`,
    effect: "shutdown",
    random: "services",
    onRealHost: false,
    inMaelstrom: false,
    yieldsToCommand: true,
  },
  stop: {
    noun: "stop",
    phrase: ({ nodes, isOne }) => `${nodes} ${isOne ? "is" : "are"} sent SIGTERM`,
    effect: "shutdown",
    needs: "signal",
    random: "services",
    onRealHost: false,
    inMaelstrom: false,
    yieldsToCommand: true,
  },
  deploy: {
    noun: "deploy",
    phrase: ({ nodes, parameter }) => `a rolling deploy of ${parameter("to")} starts on ${nodes}`,
    effect: "shutdown",
    random: "never",
    onRealHost: false,
    inMaelstrom: false,
    yieldsToCommand: true,
  },
  heal: {
    noun: "heal",
    phrase: "detailed",
    effect: "repair",
    random: "never",
    onRealHost: true,
    inMaelstrom: true,
  },
} as const satisfies { readonly [kind: string]: FaultRecord };

export type FaultKind = keyof typeof records;

/** The kinds whose record matches, as a type. A table keyed by it does not compile with an entry missing. */
export type KindWith<Traits> = { [Kind in FaultKind]: (typeof records)[Kind] extends Traits ? Kind : never }[FaultKind];

/** Undefined for a protocol's command, which a scenario lists among its faults. */
export function faultRecord(kind: string): FaultRecord | undefined {
  return Object.hasOwn(records, kind) ? records[kind as FaultKind] : undefined;
}

export function hasEffect(kind: string, ...effects: readonly FaultRecord["effect"][]): boolean {
  const record = faultRecord(kind);
  return record !== undefined && effects.includes(record.effect);
}

export function kindsWhere(matches: (record: FaultRecord) => boolean | undefined): string[] {
  return Object.entries<FaultRecord>(records).flatMap(([kind, record]) => (matches(record) === true ? [kind] : []));
}

/** The kinds that have this rank, in its order. */
export function kindsRankedBy(rank: "burstRank" | "shrinkRank"): string[] {
  const rankOf = (kind: string): number => faultRecord(kind)?.[rank] ?? 0;
  return kindsWhere((record) => record[rank] !== undefined).toSorted((a, b) => rankOf(a) - rankOf(b));
}
