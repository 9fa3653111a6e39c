/** `splitbrain maelstrom`: test nodes written for Maelstrom, or be one. */
import { options, type Command } from "../command.ts";
import { UsageError } from "../exit.ts";
import { huntCommand } from "./hunt.ts";

const text = { type: "string", requiresArg: true } as const;
const flag = { type: "boolean" } as const;

const workloadNames = [
  "broadcast",
  "echo",
  "g-counter",
  "g-set",
  "kafka",
  "lin-kv",
  "pn-counter",
  "txn-list-append",
  "txn-rw-register",
  "unique-ids",
];

const sharedOptions = {
  bin: { ...text, describe: "The executable that runs a node. A JavaScript file needs no execute permission" },
  workload: { ...text, alias: "w", choices: workloadNames, describe: "The workload", defaultDescription: "lin-kv" },
  "node-count": { ...text, describe: "Number of nodes, named n0, n1, …" },
  nodes: { ...text, describe: "Node names, separated by commas", defaultDescription: "n1,n2,n3,n4,n5" },
  "time-limit": { ...text, describe: "How long clients send requests, in seconds", defaultDescription: "60" },
  rate: { ...text, describe: "Approximate requests per second, from all clients", defaultDescription: "5" },
  concurrency: { ...text, describe: "Number of clients; 2n means two per node", defaultDescription: "1n" },
  latency: {
    ...text,
    describe: "Mean latency between nodes, in milliseconds",
    defaultDescription: "0; 1 on virtual time",
  },
  "latency-dist": {
    ...text,
    choices: ["constant", "uniform", "exponential"],
    describe: "Distribution of that latency",
    defaultDescription: "constant",
  },
  nemesis: { ...text, describe: "Faults to inject, separated by commas: partition, kill, pause" },
  availability: { ...text, describe: "The share of requests that must complete: total, or a number from 0 to 1" },
  "consistency-models": {
    ...text,
    describe: "Isolation levels that transactions must satisfy, separated by commas",
    defaultDescription: "strict-serializable",
  },
  topology: {
    ...text,
    choices: ["grid", "line", "total", "tree", "tree2", "tree3", "tree4"],
    describe: "The neighbours that broadcast suggests to each node",
    defaultDescription: "grid",
  },
  "key-count": { ...text, describe: "Number of keys in use at a time", defaultDescription: "3 to 5, by workload" },
  "max-txn-length": { ...text, describe: "Maximum number of steps in a transaction", defaultDescription: "4" },
  "max-writes-per-key": { ...text, describe: "Writes before transactions retire a key", defaultDescription: "16" },
  "recovery-time": { ...text, describe: "Seconds between the time limit and final reads", defaultDescription: "10" },
  seed: { ...text, describe: "Seed for the requests and faults", defaultDescription: "random; 1 on virtual time" },
  out: options.out,
  json: options.json,
  quiet: options.quiet,
} as const;

const testOptions = {
  virtual: { ...flag, describe: "Run the nodes on virtual time, so that the seed reproduces the test" },
  "test-count": { ...text, describe: "Repeat the test this many times, or until it fails", defaultDescription: "1" },
  "log-stderr": { ...flag, describe: "Print the nodes' stderr" },
  "log-net-send": { ...flag, describe: "Print each message when it is sent" },
  "log-net-recv": { ...flag, describe: "Print each message when it is delivered" },
  "init-timeout": { ...text, describe: "Seconds that a process has to answer init", defaultDescription: "10" },
  "flood-limit": { ...text, describe: "Messages per second that a process may sustain", defaultDescription: "5,000" },
  "nemesis-interval": { ...text, describe: "Mean seconds between fault starts and ends", defaultDescription: "10" },
} as const;

const huntOptions = {
  runs: { ...text, describe: "With hunt: number of runs", defaultDescription: "1000, stopping after one minute" },
  time: { ...text, describe: "With hunt: stop after this much wall time, such as 10m" },
  workers: { ...text, describe: "With hunt: number of worker processes", defaultDescription: "one per core" },
} as const;

const nodeOptions = {
  set: { ...text, describe: "With node: set an option of the protocol, as options.NAME=value (repeatable)" },
  mutant: { ...text, describe: "With node: run a mutant of the protocol" },
  "data-dir": { ...text, describe: "With node: keep the write-ahead log in this folder, so that it survives a kill" },
} as const;

const optionsByAction: { readonly [action: string]: object } = {
  test: { ...sharedOptions, ...testOptions },
  hunt: { ...sharedOptions, ...huntOptions },
  node: nodeOptions,
};

export const maelstromCommand: Command = {
  name: "maelstrom",
  usage: "maelstrom <action> [arguments..]",
  summary: "Test nodes written for Maelstrom in any language, or run a protocol as such a node",
  positionals: {
    action: {
      type: "string",
      describe:
        "`test` runs a workload on --bin; `hunt` tries many seeds on virtual time, and shrinks a failure; `node` serves a protocol on stdin and stdout",
    },
    arguments: {
      type: "string",
      describe: "For test and hunt, arguments for --bin (after -- if they start with -); for node, the protocol",
    },
  },
  options: { ...sharedOptions, ...testOptions, ...huntOptions, ...nodeOptions },
  common: ["workload", "bin", "node-count", "time-limit", "nemesis", "virtual"],
  examples: [
    [
      "$0 maelstrom test -w lin-kv --bin ./raft.py --node-count 3 --time-limit 20 --rate 10 --nemesis partition",
      "Check that a key-value store stays linearizable under partitions",
    ],
    ["$0 maelstrom hunt -w broadcast --bin ./gossip.py --time-limit 10", "Search for a failure, and shrink it"],
    ["$0 maelstrom node raft", "Run the bundled Raft as a Maelstrom node"],
  ],

  async run(args, terminal) {
    const action = args.text("action") as string;
    const actions = Object.keys(optionsByAction);
    if (!actions.includes(action)) {
      throw new UsageError(`maelstrom has no action '${action}'`, `The actions are ${actions.join(", ")}.`);
    }
    const foreign = Object.keys(this.options).find((name) => args.isGiven(name) && !(name in optionsByAction[action]!));
    if (foreign !== undefined) throw new UsageError(`--${foreign} does not apply to maelstrom ${action}`);
    if (action === "node") return (await import("../maelstrom/node.ts")).serveProtocol(args, terminal);
    if (action === "hunt") {
      return huntCommand.run((await import("../maelstrom/virtual.ts")).prepareHunt(args), terminal);
    }
    return (await import("../maelstrom/test.ts")).runTests(args, terminal);
  },
};
