/** `splitbrain view`: the replay in the browser. */
import type { Command } from "../command.ts";
import { budgetOptions, imageOptions, options } from "../command.ts";
import { ranWithLargerHeap } from "./heap.ts";
import { exitCodes, UsageError } from "../exit.ts";
import type { Args } from "../command.ts";
import type { Terminal } from "../output/terminal.ts";
import type { Served } from "../../../viz/step/served.ts";
import type { WatchStatus } from "../view/reload.ts";

export const viewCommand: Command = {
  name: "view",
  usage: "view [what]",
  summary: "Replay a run in the browser",
  positionals: { what: { type: "string", describe: "A trace, or a scenario to run first (default: the newest run in the output folder)" } },
  options: {
    at: { type: "string", requiresArg: true, describe: "Open at this event number or virtual time, such as 412 or 7.3s" },
    port: { type: "string", requiresArg: true, describe: "Port to serve on", defaultDescription: "first free port from 4173" },
    listen: {
      type: "string",
      requiresArg: true,
      describe: "Address to serve on, such as 0.0.0.0 in a container. Anyone who can reach it can read the trace and your protocol",
      defaultDescription: "127.0.0.1",
    },
    open: { type: "boolean", describe: "Open a browser even if no display is detected" },
    "no-open": { type: "boolean", describe: "Print the URL without opening a browser" },
    screenshot: { type: "string", requiresArg: true, describe: "Save a screenshot to this .png or .jpg file and exit (needs Chromium or Chrome)" },
    size: { type: "string", requiresArg: true, describe: "Screenshot size in pixels", defaultDescription: "1440x900" },
    theme: { type: "string", requiresArg: true, choices: ["light", "dark"], describe: "Screenshot colour theme", defaultDescription: "light" },
    seed: options.seed,
    mutant: options.mutant,
    set: options.set,
    live: {
      type: "boolean",
      describe: "Run a cluster that you control by hand. Takes up to three protocols or scenarios, separated by commas",
    },
    watch: options.watch,
    ...imageOptions,
    out: options.out,
    ...budgetOptions,
    json: { ...options.json, describe: "Print the URL as a JSON document" },
    "show-secrets": { ...options.showSecrets, describe: "Do not mask secrets in a screenshot, or in log lines" },
    quiet: { ...options.quiet, describe: "Print only the URL, without progress" },
    "log-level": options.logLevel,
  },
  common: ["live", "at", "seed", "set", "screenshot"],
  examples: [
    ["$0 view raft/leader-isolated", "Run a scenario and open its replay"],
    ["$0 view raft --live", "Crash and partition a running cluster by hand"],
    ["$0 view run.trace --at 7.3s", "Open a trace at 7.3 seconds"],
    ["$0 view run.trace --at 7.3s --screenshot split.png", "Save a screenshot of that moment"],
  ],

  async run(args, terminal) {
    const elsewhere = await ranWithLargerHeap(args);
    if (elsewhere !== undefined) return elsewhere;
    if (args.flag("live")) return viewLive(args, terminal);
    if (args.flag("watch")) return viewAndWatch(args, terminal);
    const { onInterrupt } = await import("../interrupt.ts");
    const ended = new Promise<void>((resolve) => onInterrupt(resolve));
    const port = args.whole("port", 0, 65535);
    const { addressAt, momentOf } = await import("../load/moment.ts");
    const moment = momentOf(args.text("at"));
    const { pictureOf, takePicture, withShownTrace } = await import("../view/picture.ts");
    const picture = pictureOf(args);
    const { viewerFolder } = await import("../../platform/package.node.ts");
    const viewer = viewerFolder();
    // The port first: where it cannot be had, no run may have overwritten anything.
    const { serve } = await import("../view/serve.ts");
    let trace: string | undefined;
    let served: Served | undefined;
    const where = picture === undefined ? { port, address: args.text("listen") } : { port: 0 };
    const server = await serve({ viewer, trace: () => trace, served: () => served, ...where });
    try {
      const found = await traceOf(args, terminal);
      if (found === "interrupted") return exitCodes.pass;
      trace = found?.path;
      served = found?.served;
      const code = found?.isAborted === true ? exitCodes.unknown : exitCodes.pass;
      const url = `${server.url}${moment === undefined || trace === undefined ? "" : addressAt(moment, trace)}`;
      if (picture !== undefined) {
        if (trace === undefined) throw new UsageError("there is no run to take a screenshot of", "Pass a trace or a scenario.");
        const file = await withShownTrace(trace, args, (shown) => {
          trace = shown;
          return takePicture(url, picture);
        });
        terminal.print(args.flag("json") ? JSON.stringify({ version: 1, picture: file, trace: found?.path }) : file);
        return code;
      }
      announce(url, found, args, terminal);
      if (mayOpen(args, terminal)) await openBrowser(url, terminal);
      await ended;
      return code;
    } finally {
      await server.close();
    }
  },
};

async function viewLive(args: Args, terminal: Terminal): Promise<number> {
  const { onInterrupt } = await import("../interrupt.ts");
  const stop = new AbortController();
  onInterrupt(() => stop.abort());
  const { liveOf, reloadOnSave } = await import("../view/live.ts");
  const live = await liveOf(args);
  const [{ viewerFolder }, { serve }] = [await import("../../platform/package.node.ts"), await import("../view/serve.ts")];
  const where = { port: args.whole("port", 0, 65535), address: args.text("listen") };
  const server = await serve({ viewer: viewerFolder(), trace: () => undefined, served: () => live.served, ...where });
  const url = `${server.url}#${live.fragment}`;
  const saving = live.served.modules.length === 0 ? "" : " Saving your code repeats your actions on it.";
  if (args.flag("json") || args.flag("quiet")) announce(url, undefined, args, terminal);
  else terminal.print(
    `The live cluster runs in your browser.${saving}\n\n  ${terminal.paint.bold(url)}\n\nPress Ctrl-C to stop.`);
  if (mayOpen(args, terminal)) await openBrowser(url, terminal);
  await reloadOnSave(live, args, terminal, stop.signal);
  await server.close();
  return exitCodes.pass;
}

async function viewAndWatch(args: Args, terminal: Terminal): Promise<number> {
  const { pictureOf } = await import("../view/picture.ts");
  if (pictureOf(args) !== undefined) throw new UsageError("--watch cannot be used with --screenshot");
  const { addressAt, momentOf } = await import("../load/moment.ts");
  const { viewerFolder } = await import("../../platform/package.node.ts");
  const { serve } = await import("../view/serve.ts");
  const { watch } = await import("../run/watch.ts");
  const moment = momentOf(args.text("at"));
  const status: WatchStatus = { revision: 0, isStale: false };
  let served: Served | undefined;
  let trace: string | undefined;
  const where = { port: args.whole("port", 0, 65535), address: args.text("listen") };
  const server = await serve({ viewer: viewerFolder(), trace: () => trace, served: () => served, watch: status, ...where });
  const code = await watch(args.text("what"), args, terminal, async () => {
    const found = await traceOf(args, terminal).catch((error: Error) => {
      Object.assign(status, { isStale: true, error: error.message });
      throw error;
    });
    delete status.error;
    if (found === "interrupted" || found === undefined) return exitCodes.interrupted;
    const url = trace === undefined && `${server.url}${moment === undefined ? "" : addressAt(moment, found.path)}`;
    served = found.served;
    [trace, status.revision, status.isStale] = [found.path, Date.now(), false];
    if (url !== false) announce(url, found, args, terminal);
    if (url !== false && mayOpen(args, terminal)) await openBrowser(url, terminal);
    return exitCodes.pass;
  }).finally(() => server.close());
  return code === exitCodes.interrupted ? exitCodes.pass : code;
}

interface Found {
  readonly served?: Served | undefined;
  readonly path: string;
  /** Where it was cut short, in one sentence. */
  readonly cutShort?: string | undefined;
  /** The run exceeded its budget. The part that ran is shown all the same. */
  readonly isAborted?: boolean;
}

/** The trace to show: the one that is named, that of the scenario that is named, or of the newest run in the output folder. A run without a trace is run again. */
async function traceOf(args: Args, terminal: Terminal): Promise<Found | "interrupted" | undefined> {
  const { checkTrace, isTraceFile, newestRun } = await import("../../app/load/trace-file.node.ts");
  const what = args.text("what") ?? newestRun(args.text("out") ?? ".splitbrain");
  if (what === undefined) return undefined;
  if (!isTraceFile(what)) {
    const { runAndReport } = await import("../run/scenario.ts");
    const { modulesOf } = await import("../view/modules.ts");
    let served: Served | undefined;
    const outcome = await runAndReport(what, args, terminal, (one) => (served = { revision: 0, modules: modulesOf(one) }));
    const { result } = outcome;
    if (!args.flag("json") && !args.flag("quiet")) {
      const { formatVerdictLine } = await import("../run/report.ts");
      terminal.print(formatVerdictLine(outcome, terminal.paint));
    } else if (result.givenUp !== undefined) {
      const { abortedText } = await import("../../app/run/aborted.ts");
      terminal.say(`warning: the run was ${abortedText(result)}`);
    }
    if (result.interrupted === true) return "interrupted";
    return result.files.trace === undefined ? undefined
      : { path: result.files.trace, served, isAborted: result.givenUp !== undefined };
  }
  const cutShort = checkTrace(what);
  const modules = await (await import("../view/modules.ts")).modulesOfTrace(what, (text) => terminal.say(text));
  return { path: what, cutShort, served: { revision: 0, modules } };
}

function announce(url: string, found: Found | undefined, args: Args, terminal: Terminal): void {
  const cutShort = found?.cutShort;
  if (args.flag("json")) return terminal.print(JSON.stringify({ version: 1, url, trace: found?.path ?? null, ...(cutShort !== undefined && { cutShort }) }));
  if (args.flag("quiet")) return terminal.print(url);
  terminal.print(`${found === undefined ? "There is no trace yet. You can run the bundled scenarios in the viewer." : `Showing ${found.path}`}`);
  if (cutShort !== undefined) terminal.print(`${cutShort} The replay shows the intact part.`);
  terminal.print(`\n  ${terminal.paint.bold(url)}${args.flag("watch") ? "" : "\n\nPress Ctrl-C to stop."}`);
}

/** A browser is opened for a person: on a terminal, with a screen to show it on. */
function mayOpen(args: Args, terminal: Terminal): boolean {
  if (args.flag("no-open")) return false;
  if (args.flag("open")) return true;
  const hasDisplay = process.platform !== "linux" || Boolean(process.env["DISPLAY"] || process.env["WAYLAND_DISPLAY"]);
  return terminal.isWatched && process.stdout.isTTY === true && hasDisplay && !process.env["CI"] && !process.env["SSH_CONNECTION"];
}

async function openBrowser(url: string, terminal: Terminal): Promise<void> {
  const { spawn } = await import("node:child_process");
  const openers: { readonly [platform: string]: readonly string[] } = { darwin: ["open", url], win32: ["cmd", "/c", "start", "", url] };
  const [program, ...rest] = openers[process.platform] ?? ["xdg-open", url];
  const child = spawn(program as string, rest, { stdio: "ignore", detached: true });
  child.on("error", () => terminal.say(`Could not start a browser. Open ${url} manually.`));
  child.unref();
}
