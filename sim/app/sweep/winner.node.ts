/** Writes the best design as a scenario. */
import { dirname } from "node:path";
import { saferThanBest } from "../../campaign/design/certainty.ts";
import { isDesignSweep } from "../../campaign/design/design.ts";
import { winnerText } from "../../campaign/design/winner.ts";
import type { SweepReport } from "../../campaign/sweep/sweep.ts";
import { writeWhole } from "../files/output.node.ts";
import type { NamedSweep } from "./plan.node.ts";
import { savedText } from "../files/scenario-file.node.ts";
import { withdraw } from "../files/ownership.ts";

/** Returns the path if there is a winner. Otherwise it removes an earlier search's, which would look like the answer. */
export function writeWinner(planned: NamedSweep, { ranking }: SweepReport, file: string): string | undefined {
  if (ranking === undefined) return undefined;
  if (ranking.best === undefined) return void withdraw(file);
  const source = winnerText(planned, ranking.best);
  const [safer] = isDesignSweep(planned.sweep) ? saferThanBest(planned.sweep, ranking) : [];
  const advice = safer ? `# This design did best, but the answer prefers ${JSON.stringify(safer.row.label)}.\n` : "";
  writeWhole(
    file,
    advice + savedText({ ...planned.scenario, source, file }, planned.folder, dirname(file)),
    "the best design",
  );
  return file;
}
