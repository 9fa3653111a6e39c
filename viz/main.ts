/** Finds a run to show: one that the address names, the trace that is served beside the page, or what is dropped on it. */
import "./style/tokens.css";
import "./style/page.css";
import "./style/panels.css";
import "./style/partitions.css";
import "./style/workflows.css";
import "./style/graph.css";
import "./style/overviews.css";
import "./style/timeline.css";
import "./style/compare.css";
import "./style/outcome.css";
import "./style/edit.css";
import "./style/find.css";
import "./style/start.css";
import "./style/drawing.css";
import "./style/faults.css";
import "./style/boxes.css";
import "./history/history.css";
import "./style/seen.css";
import "./style/summary.css";
import "./style/source.css";
import "./style/panes.css";
import "./style/plot.css";
import "./step/step.css";
import "./style/state.css";
import "./experiment/page.css";
import "./history/page.css";
import "./live/page.css";
import "./live/state.css";
import "./live/stage.css";
import "./live/story.css";
import { errorMessage } from "../sim/text/errors.ts";
import { nameIn, withNameLine } from "../sim/text/name-line.ts";
import { countOf } from "../sim/text/units.ts";
import type { TraceHeader } from "../sim/trace/event.ts";
import { SERVICES } from "../sim/trace/service-names.ts";
import { addressBeside, besideIn, partsOf } from "./compare/address.ts";
import { h } from "./dom.ts";
import { save } from "./download.ts";
import { Pool } from "./edit/pool.ts";
import { detached } from "../sim/scenario/versions/release.ts";
import { ExperimentPage } from "./experiment/page.ts";
import { Workbench } from "./edit/workbench.ts";
import type { HistoryData } from "./history/data.ts";
import { verdictText } from "./history/verdict-text.ts";
import { historyPage } from "./history/whole.ts";
import { handleKey } from "./keys.ts";
import { isLive } from "./live/address.ts";
import { LivePage } from "./live/page.ts";
import { Clock } from "./model/navigation/clock.ts";
import { carriedBy, type CarriedModule } from "./model/navigation/carried.ts";
import { Link, OpenError, type Origin } from "./model/link.ts";
import { addressOf, inFragment, packScenario, unpackScenario, wantedBy,
  type Wanted, type WantedScenario } from "./model/navigation/origin.ts";
import { findServed } from "./model/indexing/served.ts";
import type { BranchText, ScenarioText } from "./model/wire.ts";
import { brand, themeButton, type PageActions } from "./panels/header.ts";
import { helpDialog } from "./panels/help.ts";
import { loadingPage, noticeDialog, welcomePage, type Notice, type StartActions } from "./panels/welcome.ts";
import { designModules, scenarioOf, scenarios } from "./scenarios.ts";
import { bring } from "./start/brought.ts";
import { Tour } from "./start/tour.ts";
import { Viewer } from "./viewer.ts";
import { Workspace } from "./workspace.ts";
import { allServedModules, loadServed, servedModules } from "./step/served.ts";

const carried = await carriedBy(document, designModules);
await loadServed();
const app = document.getElementById("app") as HTMLElement;
const help = helpDialog();
const filePicker = Object.assign(document.createElement("input"), { type: "file", multiple: true, hidden: true });
/** Ends what listens for a page that is no run, when another one takes its place. */
let page = new AbortController();
const clock = new Clock();
const workspace = new Workspace({
  onShow(address) {
    visit(address);
    started = identity();
    tour.arrived(bundledId());
  },
  startWorker,
  toFront: turnToWorkspace,
});
/** What is shown now, as the address says it. */
let started = "";
/** While files are being opened over a live cluster: the address that has its session. */
let liveAddress: string | undefined;
/** The files that a worker is still identifying or checking. */
let pendingFiles: readonly File[] = [];

const tour = new Tour((id) => go({ type: "bundled", id, seed: undefined }));

const workshop = { startWorker, modulesOf };
const bench = new Workbench(workshop, {
  open: ({ name, source }, seed) => void packed(name, source).then((text) => go({ type: "scenario", packed: text, seed })),
  save: (scenario) => actions.saveText(scenario),
});

const actions: StartActions = {
  beginTour: () => tour.begin(),
  workshop,
  edit: (scenario, seeds) => bench.show(scenario, seeds),
  openFile: () => filePicker.click(),
  showHelp: () => (help.open ? help.close() : help.showModal()),
  home: () => go({ type: "list" }),
  runScenario({ id, source }, seed) {
    const of = { type: "bundled", id, seed } as const;
    go(id.startsWith("experiments/") && hasExperiment(source) ? { type: "experiment", of } : of);
  },
  branch: ({ name, source }) => void packed(name, source).then((text) => go({ type: "scenario", packed: text, seed: undefined })),
  saveText: ({ name, source }) => save(new Blob([source], { type: "text/yaml" }), name, "yaml"),
};

/** An address as this page may have it. */
const placed = (address: string): string => (carried.run === undefined ? address : inFragment(address));

function visit(address: string): void {
  history.pushState(null, "", placed(address));
}

function go(wanted: Wanted): void {
  visit(addressOf(wanted));
  void start();
}

/** By the address of a run that What if lengthened: the address of the original. */
const lengthenedFrom = new Map<string, string>();

/** Shows a changed scenario beside the run at `original`, or beside that run's lengthened version. */
async function goBeside(original: string, changed: BranchText): Promise<void> {
  const addressOfText = async ({ name, source }: ScenarioText, originalUntilNs?: number): Promise<string> =>
    addressOf({ type: "scenario", packed: await packed(name, source), seed: undefined, originalUntilNs });
  const baseline = changed.baseline && (await addressOfText(changed.baseline, changed.originalUntilNs));
  if (baseline !== undefined) lengthenedFrom.set(baseline, original);
  visit(addressBeside(baseline ?? original, await addressOfText(changed)));
  await start();
}

/** Shows a page that is no run. */
function turnTo(make: (closed: AbortSignal) => HTMLElement): AbortSignal {
  page.abort();
  page = new AbortController();
  app.replaceChildren(make(page.signal));
  return page.signal;
}

function turnToWorkspace(): void {
  page.abort();
  if (workspace.element.parentElement !== app) app.replaceChildren(workspace.element);
}

function welcome(...notices: readonly Notice[]): void {
  document.title = "Splitbrain replay";
  workspace.clear();
  tour.leave();
  turnTo((closed) => welcomePage(actions, scenarios, notices, closed));
}

function showLive(): void {
  workspace.clear();
  tour.leave();
  turnTo((closed) => new LivePage(actions, closed).element);
}

/** Opens a run in a worker of its own, and shows it beside those that are open, unless the reader has gone elsewhere meanwhile. */
async function load(title: string, originOf: () => Origin | Promise<Origin>, wanted: Wanted,
  link = new Link(startWorker()), debugTrace?: string): Promise<void> {
  const beside = besideIn(location.hash) === undefined ? undefined : addressOf(wantedBy(location));
  const address = addressOf(wanted);
  const wantsPlay = new URLSearchParams(location.search).has("play") && !matchMedia("(prefers-reduced-motion)").matches;
  const loading = loadingPage(title);
  const left = turnTo(() => loading.element);
  const loaded = new AbortController();
  left.addEventListener("abort", () => link.close(), { signal: loaded.signal });
  let wantsEnd = false;
  window.addEventListener("keydown", ({ key }) => (wantsEnd ||= key === "End"), { signal: left });
  try {
    const origin = await originOf();
    const { data, trace } = await link.open(origin, (events, share) => loading.progress(countOf(events, "event"), share));
    if (left.aborted) return;
    loaded.abort();
    const { header } = data.story;
    const again = againOf(header, wanted);
    const branch: PageActions["branch"] = (changed) => void goBeside(address, changed);
    const saveTrace = trace && (() => save(new Blob([trace]), header.scenario, "trace"));
    const more = { branch, debugTrace, ...(saveTrace && { saveTrace }), ...(again !== undefined && { runAgain: again }) };
    const run = new AbortController();
    const all = { ...actions, ...more, runExperiment: experimentOf(header, origin, wanted) };
    const blob = origin.type === "open" ? origin.trace : trace!;
    const viewer = new Viewer(data, link, all, scenarios, run.signal, clock, prefixOf(wanted));
    const parent = beside && (lengthenedFrom.get(address) ?? beside);
    workspace.add({ address, viewer, actions: all, trace: blob, close: () => run.abort() }, parent);
    if (wantsEnd) viewer.session.visit({ event: viewer.run.count - 1 });
    else if (wantsPlay) viewer.session.togglePlaying();
  } catch (error) {
    if (!left.aborted) complain([{ title: error instanceof OpenError ? error.title : "Could not open this run", message: errorMessage(error) }]);
  }
}

const hasExperiment = (source: string): boolean => /(^|[{,]\s*)"?experiment"?:/m.test(source);

/** Undefined if the run is no cell of an experiment, or if the page cannot repeat it. */
function experimentOf(header: TraceHeader, origin: Origin, wanted: Wanted): (() => void) | undefined {
  if (origin.type === "run" && (wanted.type === "bundled" || wanted.type === "scenario"))
    return hasExperiment(origin.source) ? () => go({ type: "experiment", of: wanted }) : undefined;
  const { experiment, protocol } = header;
  if (experiment === undefined || protocol === SERVICES || againOf(header, wanted) === undefined) return undefined;
  return async () =>
    go({ type: "experiment", of: { type: "scenario", seed: undefined,
      packed: await packed(header.scenario, detached(experiment, header.program)) } });
}

async function openExperiment(of: WantedScenario): Promise<void> {
  const text = of.type === "bundled" ? scenarioOf(of.id)?.source : await unpackScenario(of.packed);
  // That says what is wrong with the link.
  if (text === undefined) return open(of);
  const name = of.type === "bundled" ? of.id : `${nameIn(text)}.yaml`;
  const source = { scenario: { name, source: text }, argument: of.type === "bundled" ? of.id : "scenario.yaml", seed: of.seed };
  const [left, pool] = [turnTo(() => loadingPage("Planning the experiment").element), new Pool(workshop, 1)];
  try {
    const planned = await pool.do({ type: "sweep-plan", ...source });
    if (left.aborted || planned === undefined) return pool.close();
    const shown = new ExperimentPage(source, planned, pool, { ...actions, openRun: go });
    const tab = { address: addressOf({ type: "experiment", of }), title: planned.title, facts: "experiment" };
    workspace.addPaper({ ...tab, element: shown.element, close: () => shown.close() });
  } catch (error) {
    pool.close();
    if (!left.aborted) complain([{ title: "This experiment cannot be run", message: (error as Error).message }]);
  }
}

/** What is open stays open. */
function complain(problems: readonly Notice[]): void {
  if (workspace.isOpen) workspace.showAgain();
  else if (liveAddress === undefined) return welcome(...problems);
  else if (!isLive(location.hash)) {
    // A damaged trace is found only after its page has replaced the cluster's.
    history.replaceState(null, "", liveAddress);
    void start();
  }
  const dialog = noticeDialog(problems, actions);
  document.body.append(dialog);
  dialog.showModal();
}

/** `history.edn (2)`, if a file of that name is open. Jepsen gives every history the same name. */
function unusedName(name: string): string {
  let unused = name;
  for (let nth = 2; workspace.has(addressOf({ type: "file", name: unused })); nth += 1) unused = `${name} (${nth})`;
  return unused;
}

function showHistoryOf(history: HistoryData, address: string): void {
  const closed = new AbortController();
  const shown = historyPage(history, closed.signal);
  workspace.addPaper({ address, title: history.title, facts: verdictText(history), element: h("div", { class: "paper" }, h("div", { class: "welcome-bar" }, brand(actions.home), themeButton(closed.signal)), shown.element), close: () => closed.abort() });
  shown.start();
}

function startWorker(): Worker {
  if (carried.worker !== undefined) return new Worker(carried.worker);
  return new Worker(new URL("./worker.ts", import.meta.url), { type: "module" });
}

/** What names the run in the part of the address where the moment is written, too: such as a scenario that is not among the bundled ones. */
function prefixOf(wanted: Wanted): string {
  const [, fragment = ""] = placed(addressOf(wanted)).split("#");
  return fragment === "" ? "" : `${fragment}&`;
}

/** The same scenario with another seed; undefined where its protocol is a module, which the page does not have. */
function againOf(header: TraceHeader, wanted: Wanted): ((seed: number) => void) | undefined {
  const { protocol, scenario, source } = header;
  const undrawn = detached(header.undrawn ?? source, header.program);
  const needsModule = /[\\/.]/.test(protocol) || /\binvariants"?: *["']?\S+\.m?[jt]s\b/.test(source);
  if (needsModule && modulesOf(source).length === 0) return undefined;
  if (wanted.type === "scenario") return (seed) => go({ ...wanted, seed });
  const bundled = wanted.type === "bundled" ? scenarioOf(wanted.id) : scenarios.find((each) => each.source === undrawn);
  if (bundled !== undefined) return (seed) => go({ type: "bundled", id: bundled.id, seed });
  return (seed) => void packed(scenario, undrawn).then((text) => go({ type: "scenario", packed: text, seed }));
}

/** A scenario for an address, with its name in the first line, for who waits for it. */
const packed = (name: string, source: string): Promise<string> => packScenario(withNameLine(name, source));

/** Opens files of every kind, the last one in front; and says what cannot be opened. */
async function openFiles(chosen: readonly File[]): Promise<void> {
  // This call replaces one that is still reading, so it takes over that call's files.
  const files = [...pendingFiles, ...chosen];
  pendingFiles = files;
  bench.element.close();
  tour.leave();
  const loading = loadingPage(files.length === 1 ? `Reading ${files[0]!.name}` : `Reading ${files.length} files`);
  // A live cluster goes on until a file takes its place.
  const left = isLive(location.hash) ? page.signal : turnTo(() => loading.element);
  const brought = await bring(files, carried.run?.modules ?? [], startWorker(), left);
  if (pendingFiles !== files) return;
  pendingFiles = [];
  if (brought === undefined) return;
  liveAddress = isLive(location.hash) ? location.href : undefined;
  const problems: Notice[] = [];
  for (const [file, one] of brought) {
    const name = unusedName(file.name);
    const wanted: Wanted = one.type === "scenario" ? { type: "scenario", packed: await packed(one.scenario.name, one.scenario.source), seed: undefined } : { type: "file", name };
    if (one.type === "problem") {
      problems.push(one);
      continue;
    }
    visit(addressOf(wanted));
    started = identity();
    if (one.type === "history") showHistoryOf(name === file.name ? one.history : { ...one.history, title: name }, started);
    else await load(`Reading ${name}`, () => (one.type === "trace" ? { type: "open", trace: one.trace } : { type: "run", scenario: one.scenario.name, source: one.scenario.source, seed: undefined, modules: modulesOf(one.scenario.source) }), wanted);
  }
  if (problems.length > 0) complain(problems);
  liveAddress = undefined;
}

/** The address without the moment. */
function identity(): string {
  if (isLive(location.hash)) return location.hash;
  const [address, beside] = [addressOf(wantedBy(location)), besideIn(location.hash)];
  return beside === undefined ? address : addressBeside(address, beside);
}

/** The bundled scenario that the address names. */
function bundledId(): string | undefined {
  const wanted = wantedBy(location);
  return wanted.type === "bundled" ? wanted.id : undefined;
}

/** Shows what the address asks for: a run, or two side by side. */
async function start(): Promise<void> {
  const asked = (started = identity());
  if (isLive(location.hash)) return showLive();
  const [wanted, beside] = [wantedBy(location), besideIn(location.hash)];
  if (beside === undefined || !workspace.has(addressOf(wanted))) await open(wanted);
  if (started === asked) tour.arrived(bundledId());
  if (beside === undefined || started !== asked || !workspace.has(addressOf(wanted))) return;
  if (!workspace.has(beside)) await open(wantedBy(partsOf(beside)));
  if (started !== asked || !workspace.has(beside)) return;
  await workspace.showBeside(addressOf(wanted), beside);
}

/** A run that is open already; else one that is made or read; else the trace that is served beside the page; else the list of scenarios. */
async function open(wanted: Wanted): Promise<void> {
  if (workspace.has(addressOf(wanted))) return workspace.show(addressOf(wanted));
  switch (wanted.type) {
    case "experiment":
      return openExperiment(wanted.of);
    case "list":
      return welcome();
    case "file":
      return welcome({ title: "Open the file again", message: "The page loses access to local files when it is reloaded." });
    case "bundled": {
      const scenario = scenarioOf(wanted.id);
      if (scenario === undefined) return welcome({ title: "Unknown scenario", message: `No bundled scenario is called ${wanted.id}.` });
      const { id, source, title } = scenario;
      const origin = { type: "run", scenario: id, source, seed: wanted.seed, modules: modulesOf(source) } as const;
      return load(`Running “${title}”`, () => origin, wanted);
    }
    case "scenario": {
      const source = await unpackScenario(wanted.packed);
      if (source === undefined) return welcome({ title: "This link is damaged", message: "The scenario in the link cannot be decoded. The link may have been truncated." });
      const name = nameIn(source);
      return load(`Running “${name}”`, () => ({ type: "run", scenario: name, source, seed: wanted.seed, modules: modulesOf(source) }), wanted);
    }
    case "trace": {
      const { run, trace } = carried;
      if (trace !== undefined) return load("Reading the trace", async () => ({ type: "open", trace: await trace() }), wanted);
      if (run !== undefined && run.isRecorded !== true) return load(`Running “${run.scenario}”`, () => ({ type: "run", ...run }), wanted);
      // It loads while the trace is looked for.
      const link = new Link(startWorker());
      const asked = page;
      const served = await findServed("./trace");
      // A file was opened meanwhile.
      if (page !== asked) return link.close();
      if (served !== undefined) {
        const origin = async () => ({ type: "open", trace: await served.read(), modules: allServedModules() }) as const;
        return load("Reading the trace", origin, wanted, link, served.debugTrace);
      }
      link.close();
      return welcome();
    }
  }
}

/** What the page carries that a scenario names. */
function modulesOf(source: string): readonly CarriedModule[] {
  const own = carried.run?.modules.filter(({ name }) => source.includes(name)) ?? servedModules(source);
  // A user's `./architectures/x.ts` is not the bundled `architectures/x.ts`.
  const isNamed = ({ name }: CarriedModule): boolean => source.includes(name) && !source.includes(`/${name}`);
  return [...designModules.filter(isNamed), ...own];
}

function takeDrops(): void {
  window.addEventListener("dragover", (event) => {
    event.preventDefault();
    document.body.classList.add("is-dropping");
  });
  window.addEventListener("dragleave", (event) => {
    if (event.relatedTarget === null) document.body.classList.remove("is-dropping");
  });
  window.addEventListener("drop", (event) => {
    event.preventDefault();
    document.body.classList.remove("is-dropping");
    const files = [...(event.dataTransfer?.files ?? [])];
    if (files.length > 0) void openFiles(files);
  });
}

filePicker.addEventListener("change", () => {
  const files = [...(filePicker.files ?? [])];
  filePicker.value = "";
  if (files.length > 0) void openFiles(files);
});
window.addEventListener("keydown", (event) => {
  if (workspace.handleKey(event)) event.preventDefault();
  else if (handleKey(event, workspace.element.isConnected ? workspace.viewer : undefined, actions)) event.preventDefault();
});
window.addEventListener("popstate", () => {
  // A change of the moment alone is the viewer's own matter.
  if (identity() !== started || isLive(location.hash)) void start();
});
document.body.append(filePicker, help, bench.element);
takeDrops();
if (carried.run?.moment && location.hash.length < 2) history.replaceState(null, "", `#${carried.run.moment}`);
void start();
