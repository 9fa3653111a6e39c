// @module-tag programs
/** Runs one fault on the Kafka model and on real Kafka with its Java client, and prints the figures of the model's page. */
import { execSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import { clusterExamples } from "../../../sim/scaffold/cluster-examples.node.ts";
import { run } from "../../runs.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import type { TraceSink } from "../../../sim/trace/event.ts";
import { median } from "../../bench/median.ts";
import { slow } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { projects, simulator } from "../../services/servers/support.ts";
import { programTest } from "../../programs.ts";

const SEEDS = Array.from({ length: 20 }, (_, at) => at + 1);
const FIGURES = ["lost", "duplicates", "gapMs"] as const;
const project = projects();

function measureModel(text: string, acks: string, seed: number) {
  const overrides = [{ path: "options.acks", value: acks }];
  const scenario = parseScenario(text, {
    file: "-",
    protocols: () => protocols["kafka"],
    protocolNames: [],
    overrides,
    seed,
  });
  const acknowledgedNs: number[] = [];
  const sink: TraceSink = {
    event({ kind, name, time }) {
      if (kind === "ok" && name === "send") acknowledgedNs.push(time);
    },
  };
  const { metrics } = run(scenario, { sinks: [sink] }).result;
  const gapMs = Math.max(...acknowledgedNs.map((ns, at) => ns - (acknowledgedNs[at - 1] ?? ns))) / 1e6;
  return { lost: metrics["writes.lost"] ?? NaN, duplicates: metrics["log.duplicates.count"] ?? NaN, gapMs };
}

programTest(
  ["javac", "mvn"],
  "the Kafka model and real Kafka agree within a factor of two, for acks=1 and acks=all",
  async () => {
    const cwd = project();
    await splitbrain(["new", "example", "kafka"], { cwd });
    const folder = join(cwd, "kafka");
    for (const command of clusterExamples["kafka"]?.build?.commands ?? []) execSync(command, { cwd: folder });
    const read = (name: string): string => readFileSync(join(folder, name), "utf8");
    const { lines, verdict } = simulator(folder)(parse(read("java-client.yaml")));
    expect(verdict).toBe("pass");
    for (const acks of ["1", "all"]) {
      const printed = new RegExp(`acks=${acks}: (\\d+) of 140 lost, (\\d+) duplicates, at most (\\d+) ms`).exec(
        lines.join("\n"),
      );
      const runs = SEEDS.map((seed) => measureModel(read("model.yaml"), acks, seed));
      for (const [at, figure] of FIGURES.entries()) {
        const values = runs.map((one) => Math.round(one[figure]));
        const [real, model] = [Number(printed?.[at + 1]), median(values)];
        console.log(
          `acks=${acks} ${figure}: real ${real}, model ${model} (${Math.min(...values)} to ${Math.max(...values)})`,
        );
        expect.soft(Math.max(real, model)).toBeLessThanOrEqual(2 * Math.min(real, model));
      }
    }
  },
  slow,
);
