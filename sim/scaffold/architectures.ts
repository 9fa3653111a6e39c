/** The examples of `splitbrain new architecture`. Each has a broken design and a fixed one. */

interface Example {
  readonly problem: string;
  readonly fix: string;
  /** The module, with `fixed` choosing between two spellings. */
  module(fixed: (broken: string, right: string) => string): string;
  scenario(fixed: (broken: string, right: string) => string): string;
}

/** Shorter than Kafka's defaults, so that a run settles sooner. */
const KAFKA = "sessionTimeout: 6s, heartbeatInterval: 1s, requestTimeout: 2s, brokerSessionTimeout: 3s";

export const architectureExamples: { readonly [name: string]: Example } = {
  "dual-write": {
    problem: "The API writes to the database and then to a topic. A crash between the two loses the event.",
    fix: "A relay publishes the database's committed changes, as an outbox does.",
    module: (fixed) => `  uses: { db: "primary-backup-kv", events: "kafka", search: "raft" },
  services: {
    api: {
      *write({ key, value }, ${fixed("{ db, events }", "{ db }")}) {
        yield* db.write(key, value);${fixed("\n        yield* events.send(key, value);", "")}
      },
    },${fixed(
      "",
      `
    relay: {
      *db({ key, value, version }, { events }) {
        yield* events.send(key, value, { version });
      },
    },`,
    )}
    indexer: {
      *events(${fixed("{ key, value }", "{ key, value, version }")}, { search }) {
        yield* search.write(key, value${fixed("", ", { ifNewer: version }")});
      },
    },
  },
  follows: { db: ["search"] },`,
    scenario: () => `roles: { db-controller: 1, events-controller: 1, search: 1 }
options:
  events: { ${KAFKA},
    minInsyncReplicas: 2, flushMessages: 1, groupInitialRebalanceDelay: 0s }
duration: 25s
workload: { rate: 20/s, keys: 20, from: 1s, until: 5s }
faults:
  - { when: db/call.written, after: 0s, for: 1s, crash: api-1 }
expect: { invariants: true }`,
  },

  "retry-queue": {
    problem: "A write that failed is retried from a queue, and overwrites a newer value.",
    fix: "Each write carries the change's version, and the store rejects older ones.",
    module: (fixed) => `  uses: { db: "primary-backup-kv", retries: "work-queue", search: "raft" },
  services: {
    api: {
      *write({ key, value }, { db }) {
        yield* db.write(key, value);
      },
    },
    indexer: {
      *db(${fixed("{ key, value }", "{ key, value, version }")}, { search, retries }) {
        try {
          yield* search.write(key, value${fixed("", ", { ifNewer: version }")});
        } catch {
          yield* retries.send(key, value${fixed("", ", { version }")});
        }
      },
      *retries(${fixed("{ key, value }", "{ key, value, version }")}, { search }) {
        yield* search.write(key, value${fixed("", ", { ifNewer: version }")});
      },
    },
  },
  follows: { db: ["search"] },`,
    scenario: () => `roles: { db-controller: 1, search: 1 }
options:
  indexer: { timeout: 300ms }
  retries: { backoff: 500ms, limit: 6, wait: 1s, workers: 4 }
duration: 22s
workload: { rate: 10/s, keys: 4, from: 1s, until: 5s }
faults:
  - { at: 3s, for: 2s, crash: search-1 }
expect: { invariants: true }`,
  },

  "stale-fill": {
    problem: "A slow read fills the cache with an old value, after the write's invalidation.",
    fix: "The reader takes a lease first, and an invalidation cancels it.",
    module: (fixed) => `  uses: { db: "primary-backup-kv", cache: "cache" },
  services: {
    api: {
      *read({ key }, { cache, db, sleep }) {
        const hit = yield* cache.read(key);
        if (hit !== null) return hit;${fixed("", "\n        const lease = yield* cache.lease(key);")}
        const value = yield* db.read(key);
        yield* sleep(ms(100)); // Renders the value.
        yield* cache.write(key, value${fixed("", ", { lease }")});
        return value;
      },
      *write({ key, value }, { db }) {
        yield* db.write(key, value);
      },
    },
    invalidator: {
      *db({ key }, { cache }) {
        yield* cache.delete(key);
      },
    },
  },
  follows: { db: ["cache"] },`,
    scenario: () => `roles: { db-controller: 1 }
duration: 11s
workload: { rate: 100/s, keys: 10, operations: { read: 60, write: 40 }, from: 1s, until: 4s }
expect: { invariants: true }`,
  },

  "retry-storm": {
    problem: "Three services each make three attempts, so one request reaches a failing store 27 times.",
    fix: "A retry budget of 10% limits each hop to about 1.1 times its load.",
    module: () => `  uses: { store: "raft" },
  services: {
    gateway: {
      *read({ key }, { pricing }) {
        return yield* pricing.read(key);
      },
    },
    pricing: {
      *read({ key }, { catalog }) {
        return yield* catalog.read(key);
      },
    },
    catalog: {
      *read({ key }, { store }) {
        return yield* store.read(key);
      },
    },
  },`,
    scenario: (fixed) => `roles: { store: 1 }
options:
  gateway: { attempts: 3, backoff: 10ms, timeout: 1s${fixed("", ", budget: 10%")} }
  pricing: { attempts: 3, backoff: 10ms, timeout: 300ms${fixed("", ", budget: 10%")} }
  catalog: { attempts: 3, backoff: 10ms, timeout: 50ms${fixed("", ", budget: 10%")} }
duration: 8s
workload: { rate: 20/s, from: 1s, until: 6s, timeout: 5s }
faults:
  - { at: 2s, for: 3s, crash: store-1 }
expect:
  invariants: true
  calls.timeouts.count: "< 150" # About 60 requests arrive while the store is down.`,
  },

  "lagging-replica": {
    problem: "A consumer reads the changed row from a replica that does not have the change yet.",
    fix: "The consumer compares the row's version with the event's, and retries if it is behind.",
    module: (fixed) => `  uses: { db: "primary-backup-kv", search: "raft" },
  services: {
    api: {
      *write({ key, value }, { db }) {
        yield* db.write(key, value);
      },
    },
    indexer: {
${fixed(
  `      *db({ key }, { db, search }) {
        const value = yield* db.read(key);
        yield* search.write(key, value);`,
  `      *db({ key, version }, { db, search }) {
        const row = yield* db.readWithVersion(key);
        if (row.version < version) throw new Error("the replica is behind");
        yield* search.write(key, row.value, { ifNewer: row.version });`,
)}
      },
    },
  },
  follows: { db: ["search"] },`,
    scenario: () => `roles: { db-controller: 1, search: 1 }
options:
  db: { readFrom: backups, applyLag: 200ms }
duration: 11s
workload: { rate: 10/s, keys: 4, from: 1s, until: 4s }
expect: { invariants: true }`,
  },

  "double-charge": {
    problem: "A worker charges an order and crashes before its acknowledgement, so the order is charged again.",
    fix: "The ledger records an idempotency key together with each charge.",
    module: (fixed) => `  uses: { orders: "primary-backup-kv", jobs: "work-queue", ledger: "raft" },
  services: {
    api: {
      // Counts each customer's orders.
      *order({ key }, { orders }) {
        yield* orders.add(key, 1);
      },
    },
    relay: {
      *orders({ key, id }, { jobs }) {
        yield* jobs.send(key, null, { id });
      },
    },
    billing: {
      *jobs(${fixed("{ key }", "{ key, id }")}, { ledger }) {
        yield* ledger.add(key, 1${fixed("", ", { once: id }")});
      },
    },
  },
  follows: { orders: ["ledger"] },`,
    scenario: () => `roles: { orders-controller: 1, ledger: 1 }
options:
  jobs: { backoff: 100ms, limit: 8, wait: 1s, workers: 4 }
duration: 18s
workload: { rate: 10/s, keys: 4, from: 1s, until: 5s }
faults:
  - { when: ledger/call.written, after: 0s, for: 1s, crash: billing-1 }
expect: { invariants: true }`,
  },
};

/** Any name that is not an example's gets the first example. The scenarios come last, the broken one first. */
export function architectureFiles(name: string): { readonly name: string; readonly text: string }[] {
  const example = Object.hasOwn(architectureExamples, name)
    ? architectureExamples[name]!
    : architectureExamples["dual-write"]!;
  const versions = [
    { file: name, comment: example.problem, fixed: (broken: string) => broken },
    { file: `${name}-fixed`, comment: example.fix, fixed: (_: string, right: string) => right },
  ];
  const modules = versions.map(({ file, comment, fixed }) => {
    const body = example.module(fixed);
    const imports = body.includes("ms(") ? "defineArchitecture, ms" : "defineArchitecture";
    const head = `// ${comment}\nimport { ${imports} } from "splitbrain";`;
    return {
      name: `${file}.ts`,
      text: `${head}\n\nexport default defineArchitecture({\n  name: "${file}",\n${body}\n});\n`,
    };
  });
  const scenarios = versions.map(({ file, comment, fixed }) => ({
    name: `${file}.yaml`,
    text: `# ${comment}\nprotocol: ./${file}.ts\n${example.scenario(fixed)}\n`,
  }));
  return [...modules, ...scenarios];
}
