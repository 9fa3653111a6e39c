/** The JSON Schema of what `run --json` prints. Fields are only ever added within a version, so further ones are allowed. */
import { SEVERITIES } from "../explain/remarks/kinds.ts";
import { programErrorKinds } from "../runtime/program-error.ts";
import { outageScopes } from "../metrics/outages/outage.ts";
import { configurationSchema } from "./configuration-schema.ts";
import type { ExpectationResult, FaultResult, RunResult } from "../result/result.ts";
import type { ServicesResult, TestFailure } from "../result/services.ts";
import { impactSchema } from "./impact-schema.ts";
import type { FieldsOf } from "./schema-fields.ts";
import { alertsSchema, sloSchema } from "./alerts-schema.ts";
import { fatesSchema, outageLabels } from "./fates-schema.ts";
import { leaderGapsSchema } from "./leader-gaps-schema.ts";
import { disruptionsSchema } from "./disruptions-schema.ts";

const verdict = { enum: ["pass", "fail", "unknown"] } as const;
const nodes = { type: "array", items: { type: "string" } } as const;
const count = { type: "integer", minimum: 0 } as const;
const nanoseconds = (description: string) => ({ type: "integer", minimum: 0, description }) as const;
const orNull = { type: ["integer", "null"], minimum: 0 } as const;
const eventId = { type: "integer", minimum: 0, description: "The id of an event in the trace." } as const;

export function object(properties: { readonly [name: string]: object }, optional: readonly string[] = []): object {
  return { type: "object", properties, required: Object.keys(properties).filter((name) => !optional.includes(name)) };
}

const expectation = object(
  {
    name: { type: "string" },
    verdict,
    detail: { type: "string", description: "A sentence that explains the verdict." },
    warning: { type: "string", description: "It passed, but the run shows harm that it does not cover." },
    examined: { ...object({ count, noun: { type: "string" } }), description: "What the check examined, such as 387 and `operation`." },
    harm: { const: true, description: "Present if the expectation demands harm, such as `linearizable: false`, and that harm occurred." },
    withWarmup: { type: "string", description: "The value that met the limit, if only an outage in the warm-up did." },
    event: eventId,
    atNs: nanoseconds("Virtual time of the event that a failure points to."),
    finding: { type: "string", description: "A violation's sentence by itself, if `detail` says more or less." },
    brief: {
      ...object({ read: { type: "string" }, rest: { type: "string" } }, ["read"]),
      description: "The violation in a few words, for a headline.",
    },
    missedWrite: { type: "string", description: "For `converged`: the write that a replica missed or got late." },
    limit: object({ comparison: { type: "string" }, value: { type: "number" }, text: { type: "string" } }),
    key: { type: "string", description: "The key that a violation is about." },
    transactions: { type: "array", items: count, description: "The transactions that `detail` names: 7 for T7." },
    symptom: { type: "string", description: "How it failed, such as `diverged`, `late` or `read`." },
    cannotStart: { const: true, description: "A test's command failed before any fault, and contacted no service." },
    anomaly: { type: "string", description: "The anomaly that `detail` describes, such as G-single." },
    place: { type: "string", description: "Where a test of services threw, as file:line." },
  } satisfies FieldsOf<ExpectationResult>,
  ["examined", "warning", "harm", "withWarmup", "event", "atNs", "finding", "brief", "limit", "key",
    "transactions", "symptom", "cannotStart", "anomaly", "place", "missedWrite"],
);

const violation = object({
  invariant: { type: "string" },
  at: { type: "string", description: "Virtual time, as text." },
  atNs: nanoseconds("Virtual time."),
  nodes,
  message: { type: "string" },
  event: eventId,
  place: { type: "string", description: "For an exception in a handler: the file and line that threw it." },
}, ["place"]);

/** What came of a command. */
const answer = { ...object({ by: { type: "string" }, type: { enum: ["ok", "fail"] }, value: {}, error: { type: "string" } }, ["value", "error"]), type: ["object", "null"], description: "For a finished command: the node that responded at `untilNs`, and its response. Null if the command timed out." };

const fault = object({
  name: { type: "string" },
  fault: { type: "string", description: "The kind of fault, such as partition or crash, or the name of an operator's command." },
  fromNs: nanoseconds("Virtual time at which the fault started."),
  untilNs: { type: ["integer", "null"], minimum: 0, description: "Virtual time at which the fault ended. Null if it was still active at the end of the run." },
  nodes,
  did: { type: "boolean", description: "False if the fault matched no node or had no effect." },
  detectionNs: { ...orNull, description: "Time from the start of the fault until the cluster reacted, for example with an election. Null if it never did." },
  unavailableNs: { ...orNull, description: "Total outage between the start of this fault and the start of the next one after its end. Null if no client was active." },
  recoveryNs: { ...orNull, description: "Time from the start of the fault until its last outage ended. 0 if it caused no outage, null if the outage never ended." },
  command: { description: "For a command: its argument. `nodes` is the node that it was first sent to." },
  answer,
  to: { ...nodes, description: "For a `block`: the receivers. `nodes` are the senders." },
  isCutLink: { const: true, description: "For a `flaky`: it drops every message on a link." },
  action: { type: "string", description: "For an `action`: which of the test's actions it ran." },
} satisfies FieldsOf<FaultResult>, ["to", "command", "answer", "action", "isCutLink"]);

const text = { type: "string" } as const;
const ending = object({ outcome: { enum: ["failed", "canceled", "lost"] }, event: text, words: text, count }, ["event"]);
const work = object({
  name: text, noun: text, verb: text, accepted: count, completed: count, endings: { type: "array", items: ending },
  open: count, overdue: count, waiting: count, oldestNs: nanoseconds("The age of the oldest open item, or 0."),
});

const outage = object({
  scope: { enum: outageScopes, description: "The operations that its longest disruption affected. `some` means that a share of them was unserved." },
  fromNs: nanoseconds("Virtual time at which it started."),
  untilNs: nanoseconds("Virtual time at which it ended, or was last observed."),
  event: eventId,
  endEvent: eventId,
  isOpen: { type: "boolean", description: "True if no recovery was seen." },
  longestNs: nanoseconds("The length of its longest disruption."),
  clients: count,
  share: { type: "number", minimum: 0, maximum: 1 },
  ...outageLabels,
}, ["clients", "share", ...Object.keys(outageLabels)]);

const listOf = (items: object) => ({ type: "array", items }) as const;
const userError = { node: text, atNs: nanoseconds("When it happened."), message: text, stack: text } as const;

const story = { type: "object", description: "The requests that wrote what the assertion read, their steps with source lines, and the `pattern` if one fits. "
  + "`differences` compares what `check` read with a rerun that passes; `possiblePatterns` are two that both fit. "
  + "A read's `saw` is the write that it returned. `job.blockers` are the taken, unfinished jobs of the job's queue. "
  + "`job` follows a job that never finished, and `lastingError` is the error that requests keep getting." };

const processEnding = object({ type: { enum: ["exit", "signal", "error"] }, code: { type: "number" }, signal: text }, ["code", "signal"]);
const exit = object({ ...userError, ending: processEnding, gist: text, isCrash: { type: "boolean" } }, ["ending", "gist"]);
const programError = object({ ...userError, service: text, event: eventId, kind: { enum: programErrorKinds }, place: text, count, defects: count, isExit: { type: "boolean" } }, ["place"]);

const services = object({
  folder: { ...text, description: "Where the paths in stacks start, relative to the scenario's folder." },
  exits: listOf(exit),
  failedRestarts: { ...listOf(exit), description: "The last exit of each process that could not start after a fault." },
  programErrors: { ...listOf(programError), description: "Signals, tracebacks, panics and failed assertions inside programs, by their place in the code." },
  account: { type: "object", description: "The faults, leaders and operations that led to a cluster's failure." },
  logs: { ...listOf(object({ node: text, atNs: count, text })), description: "What programs printed as calls failed." },
  stacks: {
    ...listOf(object({ node: text, atNs: count, count, call: text, stack: text }, ["call"])),
    description: "Where the threads of a stuck cluster wait.",
  },
  pendingCalls: count,
  busyInstance: { type: "string", description: "The instance whose output exceeded the limit, which aborted the run." },
  longerRun: {
    ...object({ name: { enum: ["check", "recovers"] }, failedNs: count, recoveredNs: count,
      isCutShort: { type: "boolean" } }, ["recoveredNs", "isCutShort"]),
    description: "In a longer rerun: when `check` or a call last failed, and when one succeeded.",
  },
  actions: listOf(object({ name: text, hasSucceeded: { type: "boolean" } })),
  stall: { ...object({ name: text, story }), description: "The requests that hang or keep failing." },
  failures: listOf(object({ name: text, ...userError, logs: listOf(object({ node: text, atNs: count, text })), story,
    passesWithExtraNs: { ...count, description: "`check` passed in a rerun that gave it this much more time." },
    relatedLogs: listOf(object({ node: text, atNs: count, text })),
    down: listOf(object({ node: text, sinceNs: count })) } satisfies FieldsOf<TestFailure>,
  ["story", "down", "passesWithExtraNs", "relatedLogs"])),
  realInstances: { ...listOf(text), description: "The instances that are real programs." },
  isLeaderPolled: { const: true, description: "The leader is known from the scenario's command for it." },
  statements: {
    ...listOf(object({ service: text, statement: text,
      interruptedBefore: { type: "boolean" }, interruptedAfter: { type: "boolean" } })),
    description: "The requests that services sent, without their values, and where a fault interrupted each.",
  },
  warnings: listOf(object({ text, key: text }, ["key"])),
  unsettled: { ...listOf(text), description: "Where promises were created that never settled." },
  errors: listOf(object({ message: text, count })),
  delayNs: nanoseconds("By how much a late `setup` postponed the workload, the faults and the end."),
  assertions: count,
  namedAssertions: { ...listOf(object({ kind: { enum: ["always", "sometimes", "reachable", "unreachable"] }, name: text, held: count, failed: count, place: text, isOptional: { const: true } }, ["place", "isOptional"])), description: "How often each named assertion of the programs was true and false." },
  caught: { ...listOf(text), description: "Where assertions failed that the test caught." },
  faultFreeCalls: count,
  faultsDuringCalls: count,
  hangAtNs: nanoseconds("With real programs: a time at which the test, or the start of a service, had been waiting for long."),
} satisfies FieldsOf<ServicesResult>, ["realInstances", "isLeaderPolled", "statements",
  "busyInstance",
  "longerRun", "failedRestarts", "programErrors", "account", "stacks", "stall", "pendingCalls", "hangAtNs", "warnings", "actions",
  "logs", "delayNs", "assertions", "namedAssertions", "caught", "faultFreeCalls", "faultsDuringCalls"]);

const cost = object({
  currency: { type: "string" },
  items: {
    type: "array",
    items: object({
      item: { type: "string" },
      quantity: { type: "number", minimum: 0, description: "The amount used, in `unit`." },
      unit: { type: "string" },
      price: { type: "number", minimum: 0, description: "The price of one unit." },
      cost: { type: "number", minimum: 0 },
      perMillionOperations: { type: ["number", "null"], minimum: 0 },
    }),
  },
  total: { type: "number", minimum: 0 },
  perMillionOperations: { type: ["number", "null"], minimum: 0, description: "Null if no operation completed." },
});

export const resultSchema: object = {
  $schema: "http://json-schema.org/draft-07/schema#",
  title: "The result of a Splitbrain run, version 1",
  ...object(
    {
      version: { const: 1 },
      revision: { ...count, description: "Results without it have an expectation's facts only in its `detail`." },
      scenario: { type: "string" },
      protocol: { type: "string" },
      mutant: { type: "string" },
      seed: count,
      verdict,
      digest: { type: "string", pattern: "^[0-9a-f]{16}$", description: "A hash of all events of the run, in order." },
      outputDigest: { type: "string", pattern: "^[0-9a-f]{16}$", description: "With real programs: a hash of their output." },
      events: count,
      virtualTime: { type: "string" },
      virtualTimeNs: nanoseconds("The length of the run in virtual time."),
      wallTimeMs: { type: "number", minimum: 0 },
      cpuTimeMs: { type: "number", minimum: 0, description: "With real programs: the CPU time of all processes." },
      interrupted: { type: "boolean", description: "True if the run was interrupted." },
      host: { enum: ["real"], description: "Present if the nodes were real processes. The seed then does not reproduce the run." },
      understatesStaleness: { type: "boolean", description: "Reads of a counter or set may be staler than measured." },
      staleReadsAllowed: { type: "string", description: "Why the run's settings allow stale reads, if they do." },
      facts: {
        ...listOf({ type: "object", properties: { kind: text, count }, required: ["kind", "count"], additionalProperties: {} }),
        description: "What the report states, the most important first. The other fields depend on the kind.",
      },
      staleReadsRule: { type: "string", description: "The same in short, if quorums need not overlap." },
      conditions: { type: "object", description: "Unfinished changes of membership, former replicas, split votes and the like." },
      recurringFaults: { ...listOf(text), description: "The names of the faults with `every`." },
      givenUp: { type: "string", description: "Why the run was aborted: it exceeded its limit on events, memory or output." },
      stopped: { type: "string", description: "The event that ended the run early, as configured by the scenario's `stop`." },
      expectations: { type: "array", items: expectation },
      remarks: {
        ...listOf(object(
          { kind: text, subject: text, figures: { type: "object" }, severity: { enum: SEVERITIES }, text },
          ["figures"],
        )),
        description: "What qualifies the verdict, the most serious first. unchecked, warnings and notes repeat these.",
      },
      unchecked: { type: "array", items: object({ name: { type: "string" }, text: { type: "string" } }), description: "For a run that passed: harm that no expectation covers, each with the expectation or metric that would." },
      work: { type: "array", items: work, description: "What became of the work that the protocol declares." },
      unfinished: { type: "string", description: "Why the run does not show that the protocol's work gets done." },
      notAsked: {
        type: "array",
        items: object({ name: { type: "string" }, reason: { type: "string" }, kind: { type: "string" } }, ["kind"]),
        description:
          "Guarantees and end-of-run invariants that were skipped, each with the reason. They do not affect the verdict.",
      },
      evidenceSettings: {
        type: "array",
        items: { type: "string" },
        description: "If a check failed after the end of the run: the --set values of a run whose trace shows it.",
      },
      notes: { type: "array", items: { type: "string" }, description: "Limits of the protocol's model that affect this run." },
      warnings: { type: "array", items: { type: "string" }, description: "Likely problems in the protocol or scenario, such as an unknown field. They do not affect the verdict." },
      lostChanges: {
        type: "array",
        items: object({
          node: { type: "string" },
          timeNs: { type: "integer" },
          fields: { type: "array", items: { type: "string" } },
        }),
        description: "In a failed run of your own module: crashes that lost unpersisted changes to durable fields.",
      },
      sometimes: { type: "array", items: object({ name: { type: "string" }, reached: { type: "boolean" } }), description: "The scenario's `sometimes` conditions, and whether this run reached each. They do not affect the verdict." },
      violations: { type: "array", items: violation },
      changeStory: {
        type: "object",
        description: "If an architecture violated `follows` or a level: that check, the key, and the requests' steps. "
          + "A read's `saw` lists the writes that it returned, and `operations` are the clients' operations in it.",
      },
      handlerErrors: {
        type: "array",
        items: object({ service: { type: "string" }, handler: { type: "string" }, error: { type: "string" }, count }),
        description: "What an architecture's handlers threw, the most frequent first.",
      },
      ownInvariants: {
        type: "array",
        items: object({
          name: { type: "string" },
          evaluations: count,
          fields: { type: "array", items: { type: "string" } },
          missingFields: { type: "array", items: { type: "string" } },
          stateFields: { type: "array", items: { type: "string" } },
          soundReads: { type: "array", items: { type: "string" } },
          doubtfulReads: {
            type: "array",
            items: object(
              { kind: { type: "string" }, path: { type: "string" }, keys: { type: "array", items: { type: "string" } },
                isOfPart: { type: "boolean" }, isUnknownField: { type: "boolean" } },
              ["keys", "isOfPart", "isUnknownField"],
            ),
          },
        }, ["stateFields", "soundReads", "doubtfulReads"]),
        description: "For each of the scenario's own invariants: the fields that it read, and those that were never present.",
      },
      faults: { type: "array", items: fault },
      impact: impactSchema(outage),
      recoveryCalls: { ...count, description: "The operations that were added after the workload, to await a recovery." },
      checksLastWrites: { const: true, description: "`writes.lost` could check only the last write of each key." },
      services,
      outages: { type: "array", items: outage },
      fates: fatesSchema,
      disruptions: disruptionsSchema(outage),
      leaderGaps: leaderGapsSchema,
      schedule: { type: "array", items: { type: "object" }, description: "For a scenario with random faults: the complete list of generated faults. Using it as `faults` gives the same digest." },
      metrics: { type: "object", additionalProperties: { type: ["number", "null"] }, description: "Metrics by name. Durations are in nanoseconds, and their names end in Ns. Null means not measured." },
      courses: { type: "object", additionalProperties: object({ everyNs: { type: "integer" }, unit: { type: "string" }, values: { type: "array", items: { type: ["number", "null"] } }, staleSinceNs: { type: "integer" }, open: count }, ["staleSinceNs", "open"]), description: "A time series for each metric that the protocol declares: the maximum, or the number of events, in each interval of `everyNs`." },
      series: { type: "array", items: object({ metric: { type: "string" }, labels: { type: "object", additionalProperties: { type: "string" } }, everyNs: { type: "integer" }, unit: { type: "string" }, values: { type: "array", items: { type: ["number", "null"] } } }), description: "The same for each combination of labels, of the metrics that have labels." },
      atLeast: {
        type: "object",
        additionalProperties: { type: "number" },
        description: "The lower bounds of the metrics that are null because nothing finished, under the same keys.",
      },
      leaderless: {
        type: "array",
        items: object({ part: text, fromNs: count, untilNs: count, isElection: { type: "boolean" } }, ["untilNs"]),
        description: "The periods without a leader, if an expectation limits an election time.",
      },
      lowerBounds: {
        type: "object",
        additionalProperties: text,
        description: "By metric whose value is only a lower bound, named as in `expect`: the reason.",
      },
      configuration: configurationSchema,
      pending: {
        ...object({ completed: count, failed: count, unanswered: count, inFlight: count }),
        description: "How the operations that were pending at the end would end. For `inFlight`, that is not known.",
      },
      window: { ...object({ fromNs: count, untilNs: count }), description: "The period that rates and costs cover." },
      utilization: listOf(object({
        resource: { enum: ["cpu", "disk", "link"] }, of: text, share: { type: "number" },
        saturated: listOf(object({ fromNs: count, untilNs: count })),
      }, ["saturated"])),
      slices: listOf(object({ name: text, region: text, clients: nodes, fromNs: count, untilNs: count }, ["region", "clients"])),
      caveats: { type: "object", additionalProperties: object({ text: { type: "string" }, isLowerBound: { type: "boolean" } }), description: "By metric that the question's answer quotes: what its figure leaves out." },
      alerts: alertsSchema,
      slo: sloSchema,
      incident: object({ date: { type: "string" }, source: { type: "string" }, note: { type: "string" }, fitted: { type: "object", additionalProperties: { type: "string" }, description: "By metric: how the scenario was tuned to match the reported figure." }, differences: { type: "string", description: "How the scenario differs from the real outage." }, reported: { type: "object", additionalProperties: { type: "number" } } }, ["note", "fitted", "differences"]),
      question: { ...object({ asks: { type: "string" }, answer: { type: "string" }, change: { type: "object", additionalProperties: { type: "string" } }, changed: { type: "string" } }, ["change", "changed"]), description: "The scenario's question, its answer, and the answer with the changed settings." },
      cured: { type: "object", description: "For a scenario that models a public outage: the result of the same run with the fix. The overall verdict is the worse of the two." },
      cost: { ...cost, description: "The cost of the run, if the scenario has prices." },
      files: object({ trace: { type: "string" }, history: { type: "string" }, scenario: { type: "string" }, schedule: { type: "string" } }, ["trace", "history", "scenario", "schedule"]),
    } satisfies FieldsOf<RunResult>,
    ["remarks", "revision", "impact", "recoveryCalls", "checksLastWrites",
      "pending", "configuration", "changeStory", "handlerErrors",
      "understatesStaleness", "staleReadsAllowed", "staleReadsRule", "conditions", "recurringFaults",
      "mutant", "outputDigest", "cpuTimeMs", "host", "interrupted", "givenUp", "stopped", "unchecked", "work", "unfinished", "notAsked", "warnings", "lostChanges", "ownInvariants", "notes", "sometimes", "outages", "services", "schedule", "courses", "series", "lowerBounds", "atLeast", "leaderless",
      "evidenceSettings", "disruptions", "facts", "leaderGaps", "window",
      "fates", "utilization", "slices", "caveats", "alerts", "slo", "incident", "question", "cured", "cost"],
  ),
};
