import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { slow } from "../../cases.ts";
import { emptyFolder, splitbrain } from "../cli.ts";

const STALE_READ = `version: 2
protocol: raft
duration: 4s
options: { mutant: local-reads }
workload: { rate: 50/s, keys: 1, target: any }
faults: [{ at: 1s, for: 2s, isolate: leader }]
expect: { linearizable: true }
`;

test(
  "explain prints its finding once on standard error, for a scenario and for its trace, unless it is quiet",
  slow,
  async () => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "s.yaml"), STALE_READ);
    const findingsOf = async (...args: string[]): Promise<string[]> => {
      const { stderr } = await splitbrain(["explain", ...args, "--runs", "0"], { cwd });
      return stderr.split("\n").filter((line) => line.startsWith("found: "));
    };

    const findings = await findingsOf("s.yaml");
    expect(findings).toEqual([expect.stringContaining("The run violates the consistency level linearizable")]);
    expect(await findingsOf(".splitbrain/s-local-reads-seed1.trace")).toEqual(findings);
    expect(await findingsOf("s.yaml", "--quiet")).toEqual([]);
  },
);
