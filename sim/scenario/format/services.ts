/** `services`, `test` and `folder`: a deployment of unchanged programs, in place of a protocol. */
import { mapValues } from "../../data/records.ts";
import type { FieldsShape, FileShape } from "../reading/shape.ts";
import { serviceKinds } from "../services/kinds.ts";
import { composeShape } from "./compose.ts";
import { containerFields, healthcheck, imageFields } from "./container.ts";
import { test } from "./test.ts";

/** Each instance has its own JavaScript context. */
const MAX_INSTANCES = 100;

const texts = (summary: string): FileShape => ({ type: "oneOrMany", of: { type: "scalar" }, summary });

const service: FieldsShape = {
  type: "fields",
  noun: "key of a service",
  oneOf: [Object.keys(serviceKinds)],
  inPlaceOfOneOf: Object.keys(imageFields),
  elsewhere: {
    deploy: "write `count` for `deploy.replicas`",
  },
  aliases: {
    depends_on: "after",
    environment: "env",
    env_file: "envFile",
    replicas: "count",
    stdin_open: "stdinOpen",
    stop_signal: "stopSignal",
    working_dir: "workdir",
  },
  fields: {
    ...mapValues(serviceKinds, ({ shape }) => shape),
    ...imageFields,
    count: {
      type: "integer",
      min: 1,
      max: MAX_INSTANCES,
      default: 1,
      summary: "The number of instances. One is named `api`; several are named `api-1`, `api-2`, …",
    },
    args: texts("Command-line arguments after the entry file or the command."),
    env: {
      type: "map",
      values: { type: "scalar" },
      summary: "Environment variables. They override those of `envFile`.",
    },
    envFile: texts("Files of environment variables, in the format of `node --env-file`."),
    files: texts("With `run`, files and folders that are on each instance's disk, at the same path below /app."),
    peers: {
      type: "text",
      summary: 'The format of each peer in `SPLITBRAIN_PEERS` and `SPLITBRAIN_OTHERS`, such as `"{node}:7000"`.',
    },
    hosts: texts("Further host names that resolve to the service, such as api.payments.example."),
    ports: texts(
      'TCP ports, such as 80. The test waits up to 30 s until a real program listens on one. `"5005:80"` also publishes it on the test\'s `localhost:5005`.',
    ),
    testOnly: { type: "boolean", summary: "The service does not start. Only `test.service` uses its settings." },
    once: {
      type: "boolean",
      summary:
        "Makes it a job, such as a migration. It must exit with 0 before the test starts, and no fault targets it.",
    },
    after: {
      type: "either",
      scalar: texts("Services that must be ready before this one starts, or have finished if they are jobs."),
      map: { type: "map", values: { type: "choice", of: ["started", "healthy", "completed"] } },
    },
    state: texts(
      "Reads each instance's state from its output: `etcd`, `hashicorp-raft`, or regular expressions whose named groups are fields.",
    ),
    reliable: {
      type: "boolean",
      summary:
        "Random faults only delay, pause or partition it. Use it for a fake that keeps its state in memory. A hunt also resets its connections.",
    },
    resets: {
      type: "boolean",
      summary:
        "With `false`, a hunt does not reset the connections to this `reliable` service. Use it for a fake that lacks the real service's deduplication.",
    },
    restart: {
      type: "switch",
      words: ["no", "always", "on-failure"],
      default: true,
      summary: "Whether a process that exits is restarted. The delay starts at 100ms, and doubles up to 5s.",
    },
    healthcheck,
    ...containerFields,
  },
};

export const servicesFields: { readonly [key: string]: FileShape } = {
  compose: composeShape,
  services: { type: "map", values: service, summary: "Programs and servers by name, used instead of `protocol`." },
  test,
  date: {
    type: "text",
    summary:
      "With `services`, the day on which the run starts, at midnight in UTC. `today` is the next midnight. Default: 2025-01-01.",
  },
  imageDigests: {
    type: "map",
    values: { type: "text" },
    summary: "In a failure file, the digest that each image had. A run warns if one differs.",
  },
  bootSeed: {
    type: "integer",
    min: 0,
    summary:
      "The seed until the test's `setup` has ended, in place of `seed`. A hunt of real programs sets it, so that its runs share a boot.",
  },
  restartSeed: {
    type: "integer",
    min: 0,
    summary:
      "The seed of a restarted program until its first input, if it boots slowly and has stored nothing. " +
      "A hunt of real programs sets it, so that its runs can share saved boots.",
  },
  savedBoots: {
    type: "boolean",
    summary: "`false` makes every restart in a hunt a real one, with randomness of its own. Default: `true`.",
  },
  bootFiles: {
    type: "choice",
    of: ["synced", "unsynced"],
    summary:
      "Whether what real programs wrote before the workload counts as synced, as on a machine that has run for a while. " +
      "Default: `synced` in a hunt, and otherwise `unsynced`.",
  },
  folder: {
    type: "text",
    summary: "With `services`, the folder where paths start, which programs see as /app. Default: the scenario's.",
  },
};
