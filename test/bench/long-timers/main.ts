/** `npm run bench long-timers`: whether hunts still find known bugs when the timers are 100 times longer. */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { hasFailedRun, timedHunt, wholeNumber } from "../real-bugs/timed-hunt.ts";
import { candidates, huntArguments, SETS } from "./bugs.ts";
import { printShare } from "./share.ts";

const SAMPLE_SIZE = 10;

const options = {
  timers: { type: "string", default: "all,longest" },
  seed: { type: "string", default: "1" },
  cpu: { type: "string", default: "30" },
  fixed: { type: "boolean", default: false },
  choose: { type: "string" },
  share: { type: "boolean", default: false },
  cli: { type: "string" },
} as const;

/** Tries one bug of each protocol in turn, and keeps at most one of each. */
async function choose(seed: number, isFound: (bug: string) => Promise<boolean>): Promise<string[]> {
  const chosen: string[] = [];
  const queue = candidates(seed);
  for (const [bug, ...others] of queue) {
    if (bug === undefined || chosen.length === SAMPLE_SIZE) continue;
    if (await isFound(bug)) chosen.push(bug);
    else queue.push(others);
  }
  return chosen;
}

export async function printLongTimers(root: string, argv: string[]): Promise<void> {
  const { values, positionals } = parseArgs({ args: argv, options, allowPositionals: true });
  const limits = { seed: wholeNumber("seed", values.seed), cpuSeconds: wholeNumber("cpu", values.cpu) };
  if (values.share) return positionals.forEach((name) => printShare(name, values.timers.split(","), limits));
  const cwd = mkdtempSync(join(tmpdir(), "splitbrain-timers-"));
  const cli = resolve(values.cli ?? join(root, ".dist/cli.js"));
  // A protocol with one timer is the same in both forms.
  const hunts = new Map<string, ReturnType<typeof timedHunt>>();
  const isFound = async (bug: string, timers = "none"): Promise<boolean> => {
    const args = [...huntArguments(bug, { timers, isFixed: values.fixed }, root, cwd), "--long-faults"];
    const out = join(cwd, `hunt-${hunts.size}`);
    const hunt = hunts.get(args.join()) ?? timedHunt({ cli, cwd, args, out, ...limits }, hasFailedRun);
    hunts.set(args.join(), hunt);
    try {
      const { outcomes, cpuSeconds } = await hunt;
      const found = outcomes.at(-1)?.failures[0]?.name;
      const undecided = outcomes.filter(({ kind }) => kind !== "pass" && kind !== "fail").length;
      const cost = `${cpuSeconds.toFixed(1)} CPU s and ${outcomes.length} runs (${undecided} without a verdict)`;
      console.log(`${bug}, ${timers}: ${found ? `FOUND ${found}` : "no failure"} in ${cost}`);
      return found !== undefined;
    } catch (error) {
      console.log(`${bug}, ${timers}: ${String(error)}`);
      process.exitCode = 1;
      return false;
    }
  };
  if (values.choose !== undefined) return console.log(await choose(wholeNumber("choose", values.choose), isFound));
  for (const bug of (positionals.length > 0 ? positionals : ["sample"]).flatMap((name) => SETS[name] ?? name))
    for (const timers of values.timers.split(",")) await isFound(bug, timers);
}
