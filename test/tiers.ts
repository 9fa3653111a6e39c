/** Divides the test files between `npm test` and `npm run test:full`. Every file is in exactly one of the two. */
import { readdirSync, readFileSync } from "node:fs";

/** The parts of `.ci/run` that `npm run test:full` consists of. */
export const FULL_PARTS = ["long", "browser", "programs", "package", "real-time"] as const;

interface Group {
  readonly part: (typeof FULL_PARTS)[number];
  /** Completes "12 files that…". */
  readonly reason: string;
  readonly has: (file: string, source: string) => boolean;
}

/** Each file's CPU time in one run of `.ci/run`. test/README.md says how to update it. */
const RECORDED = new Map(
  Array.from(
    readFileSync(new URL("cpu-seconds.txt", import.meta.url), "utf8").matchAll(/(\S+) (\S+)/g),
    ([, file, seconds]) => [file, Number(seconds)],
  ),
);
export const cpuSecondsOf = (file: string): number | undefined => RECORDED.get(file);

const LONG_FROM_SECONDS = 4;
/** These stay in `npm test` however long they take, so that it covers every protocol and nearly every command. */
const ESSENTIAL = /^test\/(cli\/(run|node-only|assess|explain|explore|export-data|mutate|view|docs)|metrics\/impact)\./;
const isLong = (file: string): boolean => (cpuSecondsOf(file) ?? 0) >= LONG_FROM_SECONDS && !ESSENTIAL.test(file);

export const recordedLongFiles = [...RECORDED.keys()].filter((file) => isLong(file!));

const GROUPS: readonly Group[] = [
  {
    part: "real-time",
    reason: "run clusters on the wall clock",
    has: (file) => /^test\/(real\/(run|parts|maelstrom)|outside\/[^/]+)\.test\.ts$/.test(file),
  },
  { part: "package", reason: "install the package", has: (file) => file === "test/cli/package.test.ts" },
  { part: "browser", reason: "need Chromium", has: (_, source) => /[bB]rowserTest\b/.test(source) },
  {
    part: "programs",
    reason: "need Linux and a C compiler, a server or another program",
    has: (file, source) =>
      /^test\/(outside|guests\/(programs|servers|commands))\//.test(file) ||
      /\b(program|conda|redis|slowRedis|server)Test\b|\bPYTHON\b/.test(source),
  },
  {
    part: "long",
    reason: "need git or the npm registry",
    has: (file, source) => /^test\/(bench|nightly)\//.test(file) || /\(\s*"(git|npm)",/.test(source),
  },
  {
    part: "long",
    reason: "need Unix tools such as gzip and script",
    has: (file) => /^test\/cli\/(check-formats|kinds|terminal)\./.test(file),
  },
  { part: "long", reason: "run long hunts, sweeps or property tests", has: isLong },
];

const files = readdirSync(new URL(".", import.meta.url), { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".test.ts") && !name.includes("node_modules"))
  .map((name) => {
    const file = `test/${name.replaceAll("\\", "/")}`;
    const source = readFileSync(new URL(name, import.meta.url), "utf8");
    return { file, group: GROUPS.find(({ has }) => has(file, source)) };
  });

const filesIn = (wanted?: Group): string[] => files.filter(({ group }) => group === wanted).map(({ file }) => file);

export const coreFiles = filesIn(undefined);
export const fullGroups = GROUPS.map((group) => ({ part: group.part, reason: group.reason, files: filesIn(group) }));

/** The files of a vitest mode: `core`, `full`, or parts of the latter, such as `long,browser`. Otherwise, all files. */
export function filesOfMode(mode: string): string[] {
  if (mode === "core") return coreFiles;
  const groups = fullGroups.filter(({ part }) => mode === "full" || mode.split(",").includes(part));
  return (groups.length === 0 ? [{ files: coreFiles }, ...fullGroups] : groups).flatMap((group) => group.files);
}
