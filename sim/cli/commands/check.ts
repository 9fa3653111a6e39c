/** `splitbrain check`: a consistency verdict on recorded histories, ours or anybody's. */
import type { JudgedHistory } from "../check/judge.ts";
import type { Command } from "../command.ts";
import { options } from "../command.ts";
import { exitCodeOf, exitCodes, UsageError } from "../exit.ts";
import type { Terminal } from "../output/terminal.ts";

const text = { type: "string", requiresArg: true } as const;

export const checkCommand: Command = {
  name: "check",
  usage: "check <history..>",
  summary: "Check recorded histories from Splitbrain, Jepsen or other tools for consistency",
  positionals: { history: { type: "string", array: true, describe: "History files or folders; - reads standard input" } },
  options: {
    model: { ...text, describe: "Data model: a name from `splitbrain list models`, or the path of your own module", defaultDescription: "inferred from the history, else kv" },
    consistency: { ...text, describe: "Consistency level to check; see `splitbrain list levels`", defaultDescription: "the strongest level that applies" },
    format: { ...text, describe: "File format, if it should not be detected; see `splitbrain list formats`" },
    rename: { ...text, describe: "Map your operation names to the model's: lock=acquire,unlock=release" },
    budget: { ...text, describe: "Maximum number of configurations to search before the verdict is unknown" },
    initial: { ...text, describe: "Initial state, if the history starts mid-run: a value, or unknown", defaultDescription: "empty" },
    "black-box": { type: "boolean", describe: "Use only what clients observed, and ignore versions that the protocol reported" },
    "no-lattice": { type: "boolean", describe: "Do not report the strongest levels satisfied and the weakest levels violated" },
    verify: { type: "boolean", describe: "Confirm the witness or counterexample with an independent verifier" },
    html: { ...text, describe: "Write an interactive timeline of the history and its counterexample to this file" },
    json: options.json,
    quiet: { ...options.quiet, describe: "Print one line per history" },
  },
  common: ["consistency", "model", "html"],
  examples: [["$0 check .splitbrain/raft-leader-isolated-seed1.history.jsonl", "Check the history of a run"], ["$0 check etcd.log --html etcd.html", "Check a Jepsen log and write its timeline"]],

  async run(args, terminal) {
    const picture = args.text("html");
    if (picture !== undefined) (await import("../check/page.ts")).mustBePage(picture);
    const elsewhere = await (await import("../check/room.ts")).judgedWithRoom(args.texts("history"));
    if (elsewhere !== undefined) return elsewhere;
    const { judgeHistories } = await import("../check/judge.ts");
    const judged = await judgeHistories(args.texts("history"), {
      model: args.text("model"),
      consistency: args.text("consistency"),
      format: args.text("format"),
      rename: renamed(args.texts("rename")),
      initial: args.text("initial"),
      lattice: !args.flag("no-lattice"),
      isBlackBox: args.flag("black-box"),
      budget: args.whole("budget", 1, Number.MAX_SAFE_INTEGER),
      verify: args.flag("verify"),
    }, terminal.progress);
    const [{ formatJudged, jsonText }, { paintedDiagnostics }] =
      await Promise.all([import("../check/report.ts"), import("../output/diagnostics.ts")]);
    if (args.flag("json")) terminal.print(jsonText(judged));
    else terminal.print(formatJudged(judged, { paint: terminal.paint, columns: terminal.columns, isQuiet: args.flag("quiet") }));
    if (!args.flag("json")) warn(judged.histories, terminal);
    if (judged.mistakes.length > 0 && !args.flag("json")) terminal.say(`\n${paintedDiagnostics(judged.mistakes, terminal.sayPaint)}`);
    const drawn = picture === undefined ? exitCodes.pass : await draw(picture, judged.histories, terminal);
    if (drawn !== exitCodes.pass) return drawn;
    // A verdict that does not stand up is a mistake of ours, whatever it said.
    if (judged.histories.some(({ verification }) => verification?.outcome === "wrong")) return exitCodes.internal;
    return judged.mistakes.length > 0 ? exitCodes.usage : exitCodeOf(judged.verdict);
  },
};

/** `lock=acquire,unlock=release` */
function renamed(texts: readonly string[]): Map<string, string> {
  const pairs = texts.flatMap((text) => text.split(",")).map((pair) => pair.trim().replace(/^:/, "").split(/\s*=\s*:?/));
  const wrong = pairs.find((pair) => pair.length !== 2 || pair.includes(""));
  if (wrong !== undefined) throw new UsageError(`--rename expects old=new pairs, not '${wrong.join("=")}'`, "For example: --rename lock=acquire,unlock=release");
  return new Map(pairs as [string, string][]);
}

/** What was left out of the histories, in a line each. */
function warn(histories: readonly JudgedHistory[], { say, sayPaint }: Terminal): void {
  for (const { file, warnings } of histories) for (const { line, message } of warnings) say(`${sayPaint.bold(`${file}:${line}:`)} ${sayPaint.yellow("warning")}: ${message}`);
}

/** Comes after the verdicts, which stand whatever becomes of the picture: what goes wrong is only said. */
async function draw(path: string, histories: readonly JudgedHistory[], terminal: Terminal): Promise<number> {
  const [only, another] = histories;
  try {
    if (another !== undefined) throw new UsageError("--html works with one history at a time");
    if (only !== undefined) (await import("../check/page.ts")).writeHistoryPage(path, only);
    return exitCodes.pass;
  } catch (error) {
    return (await import("../output/failure.ts")).reportFailure(error, { argv: process.argv.slice(2), isJson: false, terminal });
  }
}
