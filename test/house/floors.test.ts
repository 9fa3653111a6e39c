// @module-tag core
import { expect, test } from "vitest";
import { codeOf, importsOf, sourceFiles, type Import } from "./source.ts";

/** Who may import whom: the table of the design. `types:` allows types alone. The first floor that fits is a file's own. */
const floors: readonly { readonly floor: string; readonly is: RegExp; readonly may: readonly string[] }[] = [
  { floor: "sim/version.ts", is: /^sim\/version\.ts$/, may: [] },
  { floor: "sim/text", is: /^sim\/text\//, may: [] },
  { floor: "sim/usage-error", is: /^sim\/input\/usage-error\.ts$/, may: [] },
  { floor: "sim/kernel", is: /^sim\/kernel\//, may: [] },
  { floor: "sim/faults", is: /^sim\/faults\//, may: [] },
  { floor: "sim/data", is: /^sim\/data\//, may: [] },
  { floor: "sim/protocol.ts", is: /^sim\/protocol(\.ts$|\/)/, may: ["sim/kernel", "sim/data"] },
  { floor: "sim/trace", is: /^sim\/trace\//, may: ["types:sim/kernel", "sim/data"] },
  { floor: "protocols/index.ts", is: /^protocols\/(index|types)\.ts$/, may: ["protocols", "sim/protocol.ts"] },
  { floor: "protocols", is: /^protocols\//, may: ["sim/protocol.ts"] },
  { floor: "sim/runtime", is: /^sim\/runtime\//, may: ["sim/kernel", "sim/data", "sim/protocol.ts", "sim/trace"] },
  { floor: "sim/world", is: /^sim\/world\//, may: ["sim/runtime", "sim/kernel", "sim/data", "sim/protocol.ts", "sim/trace"] },
  { floor: "sim/platform", is: /^sim\/platform\//, may: ["sim/protocol.ts", "sim/runtime", "sim/version.ts"] },
  { floor: "sim/wire", is: /^sim\/wire\//, may: [] },
  { floor: "sim/check", is: /^sim\/check\//, may: ["sim/data", "types:sim/trace"] },
  {
    floor: "sim/record",
    is: /^sim\/record\//,
    may: ["sim/data", "sim/trace", "types:sim/metrics", "types:sim/protocol.ts"],
  },
  { floor: "sim/metrics", is: /^sim\/metrics\//, may: ["sim/kernel", "types:sim/check", "sim/data", "sim/trace", "types:sim/protocol.ts"] },
  { floor: "sim/explain", is: /^sim\/explain\//, may: ["sim/trace", "sim/metrics", "types:sim/check"] },
  { floor: "sim/configuration", is: /^sim\/configuration\//, may: ["types:sim/protocol.ts"] },
  {
    floor: "sim/result",
    is: /^sim\/result\//,
    may: ["types:sim/check", "types:sim/runtime", "sim/metrics", "types:sim/explain", "types:sim/configuration"],
  },
  {
    floor: "sim/scenario",
    is: /^sim\/scenario\//,
    may: ["sim/kernel", "sim/protocol.ts", "sim/trace", "sim/runtime", "sim/world", "sim/check", "sim/metrics", "sim/explain", "sim/version.ts"],
  },
  {
    floor: "sim/architecture",
    is: /^sim\/architecture\//,
    may: ["sim/data", "sim/protocol.ts", "types:sim/trace", "sim/runtime", "sim/scenario", "protocols"],
  },
  { floor: "sim/guests/maelstrom", is: /^sim\/guests\/maelstrom\//, may: ["sim/protocol.ts"] },
  { floor: "sim/real", is: /^sim\/real\//, may: ["sim/guests/maelstrom", "sim/kernel", "sim/data", "sim/protocol.ts", "sim/runtime", "sim/world", "sim/explain"] },
  {
    floor: "sim/run",
    is: /^sim\/run\//,
    may: ["sim/kernel", "sim/data", "sim/protocol.ts", "sim/trace", "sim/runtime", "sim/world", "sim/check", "sim/metrics", "sim/explain", "sim/scenario", "sim/version.ts"],
  },
  {
    floor: "sim/observe",
    is: /^sim\/observe\//,
    may: ["sim/kernel", "sim/data", "sim/protocol.ts", "sim/trace", "sim/runtime", "sim/world", "sim/check",
      "sim/metrics", "sim/explain", "sim/scenario", "sim/run"],
  },
  { floor: "sim/guests/common", is: /^sim\/guests\/common\//, may: ["sim/run", "sim/runtime", "types:sim/protocol.ts", "types:sim/scenario"] },
  { floor: "sim/guests/tcp", is: /^sim\/guests\/tcp\//, may: ["sim/kernel"] },
  { floor: "sim/guests/async", is: /^sim\/guests\/async\//, may: ["sim/guests/common", "sim/guests/tcp", "sim/guests/maelstrom", "sim/kernel", "sim/data", "sim/protocol.ts", "sim/runtime", "types:sim/check", "sim/scenario", "sim/run"] },
  { floor: "sim/guests/contract", is: /^sim\/guests\/contract\//, may: ["types:sim/guests/common", "types:sim/protocol.ts", "types:sim/runtime", "types:sim/scenario"] },
  { floor: "sim/services/import", is: /^sim\/services\/compose\/import\//, may: ["sim"] },
  { floor: "sim/services/debug", is: /^sim\/services\/debug\//, may: ["sim"] },
  {
    floor: "sim/services/compose",
    is: /^sim\/services\/compose\//,
    may: ["sim/guests/common", "sim/guests/programs", "sim/scenario", "sim/input"],
  },
  { floor: "sim/services/host", is: /^sim\/services\/host\//, may: ["sim/services", "sim/guests/tcp", "sim/guests/contract", "sim/services/images", "sim/services/compose", "sim/guests/common", "sim/guests/async", "sim/guests/programs", "sim/services/servers", "sim/run", "types:sim/trace", "sim/kernel", "sim/protocol.ts", "sim/runtime", "sim/scenario", "sim/input", "sim/version.ts"] },
  {
    floor: "sim/guests/programs",
    is: /^sim\/guests\/programs\//,
    may: ["sim/kernel", "sim/guests/tcp", "sim/guests/maelstrom", "sim/guests/common", "sim/guests/contract",
      "sim/run", "sim/protocol.ts", "sim/runtime", "sim/scenario"],
  },
  { floor: "sim/services/images", is: /^sim\/services\/images\//, may: ["sim/guests/programs", "sim/guests/common", "sim/guests/contract", "sim/run", "sim/scenario"] },
  { floor: "sim/services/servers", is: /^sim\/services\/servers\//, may: ["sim/guests/programs", "sim/guests/tcp", "sim/guests/common", "sim/guests/contract", "sim/run", "sim/protocol.ts", "sim/runtime", "sim/scenario", "sim/input"] },
  { floor: "sim/assert.ts", is: /^sim\/assert\.ts$/, may: [] },
  { floor: "sim/export", is: /^sim\/export\//, may: ["sim/data", "sim/trace", "sim/runtime", "sim/metrics", "sim/explain", "sim/run", "types:sim/scenario"] },
  { floor: "sim/input", is: /^sim\/input\//, may: ["sim/check", "sim/scenario"] },
  { floor: "sim/walk", is: /^sim\/walk\//, may: ["sim/kernel", "sim/data", "sim/protocol.ts", "sim/runtime", "sim/world", "sim/check", "types:sim/scenario"] },
  {
    floor: "sim/campaign",
    is: /^sim\/campaign\//,
    may: ["sim/walk", "sim/kernel", "sim/data", "sim/protocol.ts", "sim/trace", "sim/runtime", "sim/world", "sim/check", "sim/metrics", "sim/explain", "sim/scenario", "sim/run", "sim/version.ts", "sim/guests/common"],
  },
  {
    floor: "sim/explore",
    is: /^sim\/explore\//,
    may: ["sim/walk", "sim/kernel", "sim/data", "sim/protocol.ts", "sim/runtime", "sim/world", "sim/check", "sim/explain", "sim/scenario", "sim/run", "sim/guests/common", "sim/guests/async", "sim/campaign"],
  },
  {
    floor: "sim/services",
    is: /^sim\/services\//,
    may: ["sim/kernel", "sim/data", "sim/protocol.ts", "sim/trace", "sim/runtime", "sim/world", "sim/check", "sim/metrics", "sim/explain", "sim/scenario", "sim/run", "sim/campaign"],
  },
  {
    floor: "sim/diagnose",
    is: /^sim\/diagnose\//,
    may: ["sim/kernel", "sim/data", "sim/protocol.ts", "sim/trace", "sim/runtime", "sim/world", "sim/check",
      "sim/metrics", "sim/explain", "sim/scenario", "sim/run", "sim/observe", "sim/campaign", "sim/services",
      "protocols/index.ts"],
  },
  { floor: "sim/scaffold", is: /^sim\/scaffold\//, may: ["sim", "protocols/index.ts"] },
  { floor: "sim/reference", is: /^sim\/reference\//, may: ["sim", "protocols", "protocols/index.ts"] },
  { floor: "sim/app", is: /^sim\/app\//, may: ["sim", "protocols/index.ts"] },
  { floor: "sim/cli", is: /^sim\/cli\//, may: ["sim", "protocols", "protocols/index.ts", "viz", "viz/worker.ts"] },
  { floor: "sim/index.ts", is: /^sim\/(index|library|definitions|extend|property|verify|assess)\.ts$/, may: ["sim", "protocols", "protocols/index.ts"] },
  { floor: "viz/worker.ts", is: /^viz\/(worker|live\/worker|history\/judged)/, may: ["viz", "sim", "protocols", "protocols/index.ts"] },
  // The page that `sweep` writes has no worker, so it applies a cell's settings and quotes CSV itself.
  { floor: "viz/sweep", is: /^viz\/sweep\/(points|csv)\.ts/, may: ["viz", "sim/scenario", "types:sim/campaign", "types:sim/explain"] },
  {
    floor: "viz",
    is: /^viz\//,
    may: ["viz/worker.ts", "viz/sweep", "sim/data", "types:sim/input", "sim/trace", "sim/explain", "types:sim/campaign", "types:sim/scenario", "types:sim/metrics", "types:sim/check", "sim/version.ts", "types:sim/protocol.ts"],
  },
];

const floorOf = (file: string): (typeof floors)[number] | undefined => floors.find(({ is }) => is.test(file));

function isAllowed({ from, to, typesOnly }: Import): boolean {
  const own = floorOf(from)!;
  const other = floorOf(to);
  if (other === undefined) return true; // A package, or a file that is not code.
  if (own.floor === "protocols" && other.floor === "protocols") return from.split("/")[1] === to.split("/")[1] || /^protocols\/[^/]+\/index\.ts$/.test(to);
  if (own.floor === other.floor) return true;
  const isCollectionHelper = /^sim\/data\/(is-record|sum|group-by|maps|records|bisect)\.ts$/.test(to);
  if (isCollectionHelper && own.floor !== "protocols") return true;
  // Whatever may see a scenario may also see its result, and the readers of the files that it names.
  if (other.floor === "sim/result" || other.floor === "sim/configuration") {
    const seesScenario = own.floor === "sim/scenario" || own.may.includes("sim/scenario");
    if (seesScenario || (typesOnly && own.may.includes("types:sim/scenario"))) return true;
  }
  // The hosts of real programs, the campaigns and the exports start runs, and so pass the observers.
  if (other.floor === "sim/observe" && own.may.includes("sim/run")) return true;
  if (other.floor === "sim/faults") return !/^(protocols|sim\/(kernel|data|protocol|trace|runtime))\b/.test(from);
  if (other.floor === "sim/record") return !/^(protocols|sim\/(kernel|data|protocol|trace|runtime|world))\b/.test(from);
  // A violation's message is no part of the digest, and has its times as the steps do.
  const wordsViolation = /^sim\/(protocol\/invariants\/describe-reads|runtime\/invariants\/time)\.ts$/.test(from);
  if (other.floor === "sim/text" && wordsViolation) return true;
  if (other.floor === "sim/text") return !/^(protocols|sim\/(kernel|data|protocol|trace|runtime|world))\b/.test(from);
  if (other.floor === "sim/platform") return own.floor === "viz/worker.ts" || /^sim\/(?!kernel|data|text|protocol|trace|runtime|faults|world|wire|check|metrics|explain|scenario|result|configuration)/.test(from);
  if (other.floor === "sim/usage-error") return /^sim\/(platform|input|app|services|scaffold|reference|cli)\b/.test(from) || own.may.includes("sim");
  if (other.floor === "sim/wire") return /^(viz|sim\/(explain|scenario|run|observe|diagnose|guests|services|export|campaign|app|cli))\b/.test(from);
  if (from.startsWith("viz/") && /^sim\/(campaign\/tally\/tally|scenario\/(derived|bundled|designs))\.ts$/.test(to)) return true;
  // Links name their release. This file only reads YAML, and loads no simulator.
  if (from.startsWith("viz/") && to === "sim/scenario/versions/release.ts") return true;
  // A typed time is read as a scenario's. This file loads no simulator.
  if (from === "viz/find/target.ts" && to === "sim/scenario/values/quantities.ts") return true;
  // The page hands out the jobs of a search. These files only schedule, and load no simulator.
  if (/^viz\/(experiment\/runner|edit\/hunt)\.ts/.test(from) && /^sim\/campaign\/(design\/(design|race)|sweep\/jobs|jobs\/loop)\.ts/.test(to)) return true;
  if (from.startsWith("viz/") && other.floor === "sim/cli") return false;
  const names = other.floor.startsWith("sim/") ? ["sim", other.floor] : [other.floor];
  return names.some((name) => own.may.includes(name) || (typesOnly && own.may.includes(`types:${name}`)));
}

const files = sourceFiles("sim", "protocols", "viz");

test("every source file lives on a floor of the house", () => {
  expect(files.filter((file) => floorOf(file) === undefined)).toEqual([]);
});

test("imports run down the floors of the house only", () => {
  const wrong = files.flatMap(importsOf).filter((one) => !isAllowed(one));
  const cures = wrong.map(({ from, to, line }) => `${from}:${line} imports ${to}: ${floorOf(from)!.floor} may import ${floorOf(from)!.may.join(", ") || "nothing of ours"}. Move the code down, or hand the thing in.`);
  expect(cures).toEqual([]);
});

test("no floor of the guests may import one that may import it, not even its types", () => {
  const guests = floors.filter(({ floor }) => /^sim\/(guests|services\/(host|servers|images|compose))/.test(floor));
  const importsOfFloor = (name: string) =>
    guests.find(({ floor }) => floor === name)?.may.map((one) => one.replace("types:", "")) ?? [];
  for (const { floor } of guests) {
    const below = new Set(importsOfFloor(floor));
    for (const one of below) for (const next of importsOfFloor(one)) below.add(next);
    expect([floor, "sim/explain"].filter((one) => below.has(one))).toEqual([]);
  }
});

const topFolderOf = (file: string): string => file.split("/").slice(0, 2).join("/");

test.each(["run", "observe", "diagnose", "result", "configuration"])(
  "no chain of imports leads from sim/%s back to it, not even of types",
  (name) => {
    const links = files.flatMap(importsOf).map(({ from, to }) => [topFolderOf(from), topFolderOf(to)] as const);
    const importedBy = (folder: string) => links.filter(([from, to]) => from === folder && to !== folder);

    const reached = new Set(importedBy(`sim/${name}`).map(([, to]) => to));
    for (const folder of reached) for (const [, to] of importedBy(folder)) reached.add(to);
    expect(reached).toContain("sim/protocol.ts");
    expect(reached).not.toContain(`sim/${name}`);
  },
);

test("runs and campaigns never ask whether their subject is services", () => {
  const own = sourceFiles("sim/run", "sim/observe", "sim/campaign");
  const asks = /deployment|\bSERVICES\b|\w\.services\b|[{,] services[ ,]|\bservices\??:|[a-z]Services\b/;
  expect(own.filter((file) => asks.test(codeOf(file)))).toEqual([]);
  expect(own.flatMap(importsOf).filter(({ to }) => to.includes("/services/"))).toEqual([]);
});

test("a run starts no other run", () => {
  const [run] = /^export class Run .*?^}/ms.exec(codeOf("sim/run/run.ts"))!;
  expect(run).not.toMatch(/new Run\b|\b(rerun|review)\b|\.(control|explain|baseline)\b/);
});

test("no two classes that run services share a name", () => {
  const names = files
    .filter((file) => /^sim\/(wire|guests\/(programs|tcp)|services\/(host|servers|images|compose))\//.test(file))
    .flatMap((file) => codeOf(file).match(/(?<=^(export )?(abstract )?class )\w+/gm) ?? []);
  expect(names).toContain("ProgramProcess");
  expect(names.filter((name, index) => names.indexOf(name) < index)).toEqual([]);
});

test("files never import each other in a circle", () => {
  const edges = new Map(files.map((file) => [file, importsOf(file).filter(({ typesOnly }) => !typesOnly).map(({ to }) => to)]));
  const done = new Set<string>();
  const circles: string[] = [];
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) return void circles.push([...path.slice(path.indexOf(file)), file].join(" → "));
    if (done.has(file)) return;
    for (const to of edges.get(file) ?? []) visit(to, [...path, file]);
    done.add(file);
  };
  for (const file of files) visit(file, []);
  expect(circles).toEqual([]);
});

test("only the command line, the real host and the files named *.node.ts import Node's own modules", () => {
  const isNode = (name: string): boolean => /^(node:|fs$|path$|os$|url$|child_process$|worker_threads$|process$)/.test(name);
  const allowed = (file: string): boolean => /^sim\/(cli|real)\/|^sim\/campaign\/workers|\.node\.ts$|^viz\/(vite\.config\.ts|site\/build\.mjs)$/.test(file);
  const wrong = files.filter((file) => !allowed(file)).flatMap(importsOf).filter(({ from, to, typesOnly }) => isNode(to) && !(typesOnly && from.startsWith("sim/guests/async/env/")));
  expect(wrong.map(({ from, to, line }) => `${from}:${line} imports ${to}, and must run in a browser: move it to a file named *.node.ts`)).toEqual([]);
});

test("no source file is dead: something imports it, or it is an entry", () => {
  const entries = new Set(["sim/index.ts", "sim/assert.ts", "sim/cli/start.node.ts", "sim/cli/main.node.ts", "sim/cli/worker-entry.node.ts", "sim/cli/mutation-worker.node.ts", "sim/cli/real-node.node.ts", "sim/cli/unpack-image.node.ts", "sim/cli/docs/docs.mjs", "sim/cli/docs/command-blocks.ts", "sim/cli/build.mjs", "sim/guests/async/env/main.ts", "sim/cli/schemas.ts", "viz/vite.config.ts", "viz/main.ts", "viz/worker.ts", "viz/sweep/main.ts", "viz/history/main.ts", "viz/site/build.mjs", "viz/site/config.ts"]);
  const used = new Set([...files, ...sourceFiles("test")].flatMap(importsOf).map(({ to }) => to));
  const usedBySource = new Set(files.flatMap(importsOf).map(({ to }) => to));
  const dead = files.filter((file) => !entries.has(file) && !usedBySource.has(file));
  expect(dead.map((file) => `${file} is imported by ${used.has(file) ? "tests alone" : "nobody"}: use it or delete it`)).toEqual([]);
});
