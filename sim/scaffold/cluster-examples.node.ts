/** What to run after `splitbrain new example NAME`, for the examples that test a real cluster. */
import { basename, join, resolve } from "node:path";
import { findIn, pathFolders } from "../guests/programs/search-path.ts";
import { programName, shellQuoted } from "../platform/program.ts";

/** A run to suggest: its caption, its scenario, its `--set` overrides, and whether it is expected to pass. */
export interface ExampleStep {
  readonly text: string;
  readonly file: string;
  readonly set?: readonly string[];
  readonly passes: boolean;
}

interface ClusterExample {
  /** The server that `command` starts, and its place in a Debian package. */
  readonly server?: { readonly path: string; readonly debian: string };
  /** The Debian packages of a server that is a Java library, and starts no system service. */
  readonly jars?: string;
  /** A server that Debian does not have, and its package on conda-forge. */
  readonly conda?: { readonly program: string; readonly package: string };
  /** Commands that download or build the server, in the example's folder. */
  readonly build?: { readonly text: string; readonly commands: readonly string[] };
  readonly steps: readonly ExampleStep[];
}

export const NATS_SERVER = { path: "usr/sbin/nats-server", debian: "nats-server" };

const synchronous = "services.db.postgres.settings.synchronous_standby_names=ANY 1 (*)";

export const clusterExamples: { readonly [name: string]: ClusterExample } = {
  etcd: {
    server: { path: "usr/bin/etcd", debian: "etcd-server" },
    steps: [
      { text: "etcd stays linearizable while its leader is isolated", file: "scenario.yaml", passes: true },
      { text: "Serializable reads are stale", file: "scenario.yaml", set: ["test=serializable.js"], passes: false },
      {
        text: "Check roles and terms from etcd's log, and show them in the replay",
        file: "scenario.yaml",
        set: ["services.etcd.state=etcd", "invariants=raft"],
        passes: true,
      },
    ],
  },
  "hashicorp-raft": {
    build: { text: "Build the server with Go", commands: ["CGO_ENABLED=0 go build -o kv ."] },
    steps: [
      { text: "Raft's properties hold through a partition and a transfer", file: "scenario.yaml", passes: true },
      { text: "Local reads are stale", file: "scenario.yaml", set: ["services.kv.env.READS=local"], passes: false },
      {
        text: "In 1.8.0, a deposed leader installs one snapshot again and again",
        file: "snapshot-loop.yaml",
        passes: false,
      },
    ],
  },
  kafka: {
    build: {
      text: "Get the broker with Maven, and the client with npm. The broker needs Java 17",
      commands: ["mvn --quiet dependency:copy-dependencies -DoutputDirectory=libs", "npm install"],
    },
    steps: [
      { text: "With `acks=1`, an isolated leader loses acknowledged records", file: "scenario.yaml", passes: false },
      { text: "With `acks=all`, it loses none", file: "scenario.yaml", set: ["test=acks-all.js"], passes: true },
    ],
  },
  mongodb: {
    conda: { program: "mongod", package: "mongodb" },
    steps: [
      { text: "With `w: 1`, a failover rolls back acknowledged writes", file: "scenario.yaml", passes: false },
      { text: "With `w: majority`, it loses none", file: "scenario.yaml", set: ["test=majority.js"], passes: true },
    ],
  },
  nats: {
    server: NATS_SERVER,
    steps: [
      { text: "In NATS 2.9.10, replicas diverge after a partition", file: "scenario.yaml", passes: false },
      { text: "A power cut loses acknowledged messages", file: "power-cut.yaml", passes: false },
      {
        text: "If only the processes are killed, none is lost",
        file: "power-cut.yaml",
        set: ["faults=[{ at: 2s, for: 1s, kill: nats }]"],
        passes: true,
      },
    ],
  },
  "postgres-standby": {
    steps: [
      { text: "A read on the standby misses the client's own write", file: "scenario.yaml", passes: false },
      {
        text: "It passes if commits wait until the standby has applied them",
        file: "scenario.yaml",
        set: [synchronous, "services.db.postgres.settings.synchronous_commit=remote_apply"],
        passes: true,
      },
      { text: "A failover loses commits", file: "lost-commit.yaml", passes: false },
      { text: "With a synchronous standby, it loses none", file: "lost-commit.yaml", set: [synchronous], passes: true },
    ],
  },
  "redis-sentinel": {
    steps: [
      { text: "A failover loses acknowledged writes", file: "scenario.yaml", passes: false },
      {
        text: "It loses none if each write waits for both replicas",
        file: "scenario.yaml",
        set: ["test=wait.js"],
        passes: true,
      },
    ],
  },
  zookeeper: {
    jars: "default-jre-headless libzookeeper-java",
    steps: [
      { text: "An isolated follower serves stale reads", file: "scenario.yaml", passes: false },
      { text: "It passes if each read follows a `sync`", file: "scenario.yaml", set: ["test=sync.js"], passes: true },
      { text: "While there are two leaders, even that read can be stale", file: "two-leaders.yaml", passes: false },
      { text: "After an early power cut, a server cannot restart", file: "power-cut.yaml", passes: false },
    ],
  },
};

export const argumentsOf = (folder: string, { file, set = [] }: ExampleStep): string[] => [
  ...["run", join(folder, file)],
  ...set.flatMap((setting) => ["--set", setting]),
];

const paragraph = (text: string, ...commands: string[]): string =>
  [`${text}:`, "", ...commands.map((command) => `  ${command}`)].join("\n");

function fromConda({ conda }: ClusterExample): string[] {
  if (conda === undefined || findIn([conda.program], pathFolders()) !== undefined) return [];
  const prefix = resolve(`${conda.package}-server`);
  return [
    paragraph(
      `\`${conda.program}\` is not on the PATH. Install it from conda-forge, with micromamba or conda`,
      `micromamba create --yes --prefix ${shellQuoted(prefix)} --channel conda-forge ${conda.package}`,
      `export PATH="$PATH":${shellQuoted(join(prefix, "bin"))}`,
    ),
  ];
}

function installation(folder: string, { server, jars, build }: ClusterExample): string[] {
  if (build !== undefined) {
    return [paragraph(build.text, ...build.commands.map((command) => `(cd ${shellQuoted(folder)} && ${command})`))];
  }
  if (jars !== undefined) return [paragraph("On Debian or Ubuntu, install the server", `sudo apt-get install ${jars}`)];
  if (server === undefined) return [paragraph("Install its packages", `npm install --prefix ${shellQuoted(folder)}`)];
  return serverInstallation(server);
}

/** Empty if the server is on the PATH. */
export function serverInstallation(server: NonNullable<ClusterExample["server"]>): string[] {
  const name = basename(server.path);
  if (findIn([name], pathFolders()) !== undefined) return [];
  const unpacked = resolve(server.debian);
  return [
    paragraph(
      `\`${name}\` is not on the PATH. On Debian or Ubuntu, unpack it without starting a system service`,
      `apt-get download ${server.debian} && dpkg -x ${server.debian}_*.deb ${server.debian}`,
      `export PATH=${shellQuoted(join(unpacked, server.path, ".."))}:"$PATH"`,
    ),
  ];
}

/** The instructions to print for the example in this folder. Undefined if it is not one of `clusterExamples`. */
export function clusterSteps(folder: string): string | undefined {
  const example = clusterExamples[basename(folder)];
  if (example === undefined) return undefined;
  const command = (words: readonly string[]): string => [programName(), ...words.map(shellQuoted)].join(" ");
  const hunt = ["hunt", join(folder, "scenario.yaml"), "--set", "faults=[]"];
  return [
    ...fromConda(example),
    ...installation(folder, example),
    ...example.steps.map((step) => paragraph(step.text, command(argumentsOf(folder, step)))),
    paragraph("Try random faults instead", command(hunt)),
  ].join("\n\n");
}
