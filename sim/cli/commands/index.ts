/** Every command, in the order of `--help`. */
import type { Command } from "../command.ts";
import { checkCommand } from "./check.ts";
import { describeCommand } from "./describe.ts";
import { diffCommand } from "./diff.ts";
import { explainCommand } from "./explain.ts";
import { exploreCommand } from "./explore.ts";
import { exportCommand } from "./export.ts";
import { huntCommand } from "./hunt.ts";
import { listCommand } from "./list.ts";
import { logsCommand } from "./logs.ts";
import { maelstromCommand } from "./maelstrom.ts";
import { mergeCommand } from "./merge.ts";
import { mutateCommand } from "./mutate.ts";
import { newCommand } from "./new.ts";
import { runCommand } from "./run.ts";
import { shrinkCommand } from "./shrink.ts";
import { sweepCommand } from "./sweep.ts";
import { viewCommand } from "./view.ts";
import { workerCommand } from "./worker.ts";

export const commands: readonly Command[] = [runCommand, huntCommand, shrinkCommand, exploreCommand, mutateCommand, sweepCommand, workerCommand, mergeCommand, checkCommand, maelstromCommand, viewCommand, explainCommand, logsCommand, exportCommand, diffCommand, listCommand, describeCommand, newCommand];
