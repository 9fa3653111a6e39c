/**
 * `splitbrain export`: writes a run for others to open, as a page, a site or a link, or as data for other tools.
 */
import type { Args, Command } from "../command.ts";
import { budgetOptions, imageOptions, options } from "../command.ts";
import { ranWithLargerHeap } from "./heap.ts";
import { exitCodes, UsageError } from "../exit.ts";
import { formats } from "../export/formats.ts";

export const exportCommand: Command = {
  name: "export",
  usage: "export <what>",
  summary: "Export a run as a replay, or as metrics, spans, logs or tables",
  positionals: {
    what: {
      type: "string",
      describe: "A trace, a scenario file, the name of a bundled scenario, or - for standard input",
    },
  },
  options: {
    to: {
      type: "string",
      requiresArg: true,
      choices: ["html", "site", "link", ...Object.keys(formats)],
      describe:
        "Output type: html is one file that works offline, site is a folder for any web server, and link is a URL that contains the scenario (bundled protocols only). svg is one figure that explains the run. The others hold the run's data for other tools",
      defaultDescription: "html",
    },
    at: {
      type: "string",
      requiresArg: true,
      describe: "Open at this event number or virtual time, such as 412 or 7.3s",
      defaultDescription: "the first violation or fault",
    },
    base: {
      type: "string",
      requiresArg: true,
      describe: "URL of the hosted viewer for --to link, such as https://example.org/replay/",
    },
    start: {
      type: "string",
      requiresArg: true,
      describe: "Wall-clock time of virtual zero: a date and time, Unix seconds, now, or 15m for 15 minutes ago",
      defaultDescription: "2026-01-01T00:00:00Z",
    },
    step: {
      type: "string",
      requiresArg: true,
      describe: "Time between samples for --to openmetrics",
      defaultDescription: "the scenario's scrape interval",
    },
    range: {
      type: "string",
      requiresArg: true,
      describe: "The virtual time that --to svg shows, such as 4.9s..5.5s",
      defaultDescription: "the whole run",
    },
    width: {
      type: "string",
      requiresArg: true,
      describe: "Width for --to svg, such as 3.3in, 120mm or 900px",
      defaultDescription: "7in",
    },
    bare: { type: "boolean", describe: "With --to svg, leave out the list of steps and the examples" },
    sequence: { type: "boolean", describe: "With --to svg, write the failure's sequence diagram" },
    seed: options.seed,
    mutant: options.mutant,
    set: options.set,
    ...imageOptions,
    out: { ...options.out, describe: "Folder for the export, or the file itself, such as figure.svg" },
    ...budgetOptions,
    "allow-commands": options.allowCommands,
    json: options.json,
    "show-secrets": options.showSecrets,
    quiet: { ...options.quiet, describe: "Print only the path or link, without progress" },
  },
  common: ["to", "at", "out"],
  examples: [
    ["$0 export raft/stale-reads", "Write an HTML file that replays a stale read"],
    ["$0 export run.trace --at 7.3s", "Export a replay that opens at 7.3 seconds"],
    ["$0 export raft/figure-8 --to link --base https://example.org/replay/", "Print a link to a hosted viewer"],
    ["$0 export run.trace --to svg", "Write the run's figure for a design document"],
    ["$0 export run.trace --to zipkin --start 15m", "Write spans for Jaeger, as if the run began 15 minutes ago"],
    ["$0 export run.trace --to parquet", "Write tables of events, messages and operations"],
  ],

  async run(args, terminal) {
    // The command may have run itself again, in a process with a larger heap.
    const childExitCode = await ranWithLargerHeap(args);
    if (childExitCode !== undefined) return childExitCode;
    const to = args.text("to") ?? "html";
    refuseInapplicableOptions(to, args);

    const format = formats[to];
    if (format !== undefined) return (await import("../export/data.ts")).exportData(to, format, args, terminal);
    const { exportRun } = await import("../export/export.ts");
    const written = await exportRun(args, terminal);
    if (written === "interrupted") return exitCodes.interrupted;

    const { countOf, formatBytes } = await import("../../explain/index.ts");
    const { wrap } = await import("../output/terminal.ts");
    const { file, folder, link, bytes = 0, events, hasTrace = false, excerpts = [] } = written;
    const where = (file ?? folder ?? link) as string;
    const description = {
      html: `This file (${formatBytes(bytes)}) works offline in any browser. It ${hasTrace ? "contains" : "simulates"} the run's ${countOf(events, "event")}${hasTrace ? "" : " when opened"}.`,
      site: "Serve this folder from any web server. It opens on this run and includes the bundled scenarios.",
      link: args.isGiven("base") ? "" : "Append this to the URL of a hosted viewer, or pass that URL with --base.",
    }[written.to];
    const places = new Set(excerpts.map(({ file, firstLine, lastLine }) => `${file}:${firstLine}-${lastLine}`));
    const code = places.size === 0 ? "" : ` Of your code, it includes only these excerpts: ${[...places].join(", ")}.`;
    const what = description + code.replace(/\p{Cc}/gu, " ");

    if (args.flag("json")) terminal.print(JSON.stringify({ version: 1, ...written }, null, 2));
    else {
      terminal.print(
        args.flag("quiet") || what === "" ? where : `${terminal.paint.bold(where)}\n${wrap(what, terminal.columns)}`,
      );
    }
    return exitCodes.pass;
  },
};

/**
 * Throws a UsageError for a flag that does not apply to this `--to`. Each rule is a flag, whether it applies, and a
 * hint.
 */
function refuseInapplicableOptions(to: string, args: Args): void {
  const isData = Object.hasOwn(formats, to);
  const rules = [
    ["at", !isData, "It sets where a replay opens."],
    ["base", to === "link", "It sets the viewer's URL for --to link."],
    ["start", isData && !formats[to]!.isTimeless, "A replay or a figure shows virtual time."],
    ["step", to === "openmetrics", "It sets the time between samples for --to openmetrics."],
    ...["range", "width", "bare", "sequence"].map((name) => [name, to === "svg", "It applies to --to svg."] as const),
  ] as const;
  for (const [option, applies, hint] of rules) {
    if (!applies && args.isGiven(option)) throw new UsageError(`--${option} cannot be used with --to ${to}`, hint);
  }
}
