/** The examples of real clusters, with the commands that `new example` prints. */
import { expect } from "vitest";
import { argumentsOf, clusterExamples } from "../../../sim/cli/new/cluster-examples.ts";
import { slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { programTest } from "../../programs.ts";
import { projects, serverTest } from "./support.ts";

const project = projects();

/** What the report of each step says. `npm test` runs the first step of etcd and Sentinel. */
const reports: { readonly [name: string]: readonly RegExp[] } = {
  etcd: [/✓ linearizable/, /✗ linearizable/],
  nats: [/a replica has order/, /acknowledged messages: stream not found/, /✓ check/],
  "postgres-standby": [/the standby does not have it/, /✓ client/, /committed orders were lost/, /✓ check/],
  "redis-sentinel": [/acknowledged writes were lost/, /✓ check/],
};

for (const [name, { server, steps }] of Object.entries(clusterExamples))
  for (const [at, step] of steps.entries()) {
    const options = at === 0 && ["etcd", "redis-sentinel"].includes(name) ? {} : slow;
    const body = async (): Promise<void> => {
      const cwd = project();
      expect((await splitbrain(["new", "example", name], { cwd })).stdout).toContain(step.text);
      const { code, stdout } = await splitbrain([...argumentsOf(name, step), "--no-trace"], { cwd });
      expect(stdout.replace(/\s+/g, " ")).toMatch(reports[name]?.[at] as RegExp);
      expect(code).toBe(step.passes ? 0 : 1);
    };
    if (server === undefined) serverTest(`${name}: ${step.text}`, body, options);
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
