// @module-tag programs
// @module-tag extended
/** The examples of real clusters, with the commands that `new example` prints. */
import { execSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { argumentsOf, clusterExamples } from "../../../sim/scaffold/cluster-examples.node.ts";
import { slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { condaTest, programTest } from "../../programs.ts";
import { installPackages, projects, serverTest } from "./support.ts";

const project = projects();

const JARS = process.env["SPLITBRAIN_TEST_JARS"] ?? "/usr/share/java";
const lacksJars = !existsSync(`${JARS}/zookeeper.jar`) && process.env["SPLITBRAIN_REQUIRE_PROGRAMS"] !== "1";
const javaTest = (name: string, options: object, body: () => Promise<void>): void =>
  test(name, { ...options, ...slow, ...(lacksJars && { skip: true }) }, async () => body());

/** What the report of each step says. `npm test` runs the first step of etcd and Sentinel. */
const reports: { readonly [name: string]: readonly RegExp[] } = {
  etcd: [/✓ linearizable/, /✗ linearizable/, /✓ raft .* election safety and monotonic term held/],
  "hashicorp-raft": [
    /✓ raft .* log matching held/,
    /✓ raft .*✗ linearizable/,
    /logs diverge at index.*✗ settles kv-\d kept installing snapshots/,
  ],
  // Fewer than all: a consumer that never started would miss the first record too.
  kafka: [/✗ check .* acknowledged records were lost, from order-1-[1-9]/, /✓ check/],
  mongodb: [/acknowledged writes were lost/, /✓ check/],
  nats: [/a replica has order/, /acknowledged messages: stream not found/, /✓ check/],
  "postgres-standby": [/the standby does not have it/, /✓ client/, /committed orders were lost/, /✓ check/],
  "redis-sentinel": [/acknowledged writes were lost/, /✓ check/],
  zookeeper: [/✗ linearizable Read of/, /✓ linearizable/, /✗ linearizable Read of k1 by c1/, /No snapshot found/],
};

const tools: { readonly [name: string]: readonly string[] } = { "hashicorp-raft": ["go"], kafka: ["java", "mvn"] };

for (const [name, { server, jars, conda, build, steps }] of Object.entries(clusterExamples))
  for (const [at, step] of steps.entries()) {
    const options = at === 0 && ["etcd", "redis-sentinel"].includes(name) ? {} : slow;
    const body = async (): Promise<void> => {
      const cwd = project();
      expect((await splitbrain(["new", "example", name], { cwd })).stdout).toContain(step.text);
      if (conda !== undefined) installPackages(join(cwd, name));
      for (const command of build?.commands ?? []) execSync(command, { cwd: join(cwd, name) });
      const located = jars === undefined ? [] : ["--set", `services.${name}.env.JARS_DIR=${JARS}`];
      const { code, stdout } = await splitbrain([...argumentsOf(name, step), ...located, "--no-trace"], { cwd });
      expect(stdout.replace(/\s+/g, " ")).toMatch(reports[name]?.[at] as RegExp);
      expect(code).toBe(step.passes ? 0 : 1);
    };
    if (jars !== undefined) javaTest(`${name}: ${step.text}`, options, body);
    else if (build !== undefined) programTest(tools[name] ?? [], `${name}: ${step.text}`, body, options);
    else if (conda !== undefined) condaTest(conda.program, `${name}: ${step.text}`, body, options);
    else if (server === undefined) serverTest(`${name}: ${step.text}`, body, options);
    else programTest([server.path.split("/").at(-1) as string], `${name}: ${step.text}`, body, options);
  }

serverTest(
  "explain lists the statements of a stale read, and not the replication stream",
  async () => {
    const cwd = project();
    await splitbrain(["new", "example", "postgres-standby"], { cwd });
    const { stdout } = await splitbrain(["run", "postgres-standby/scenario.yaml", "--json"], { cwd });
    const explained = await splitbrain(["explain", JSON.parse(stdout).files.trace, "--format", "markdown"], { cwd });
    expect(explained.stdout).toContain("SELECT FROM orders");
    expect(explained.stdout).not.toContain("COPY data");
  },
  slow,
);
