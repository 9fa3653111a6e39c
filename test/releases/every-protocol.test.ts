/**
 * Each of the last two releases writes every kind of file and link for each of its protocols. Today's build must open
 * them all, and resume the journals. The scenarios have whichever of a join, a command, regions and random faults the
 * release accepts, because those are what later releases tend to refuse.
 *
 * What a release wrote is kept beside its build, so only the first run of this file pays for that.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { isNightly, slow } from "../cases.ts";
import { emptyFolder, plainEnvironment } from "../cli/cli.ts";
import { runHere } from "../cli/here.ts";
import { read, ROOT } from "../house/source.ts";
import { isCorrected } from "./differences.ts";
import { comparedBuilds, earlierBuilds, versionOf } from "./previous.ts";

interface Described {
  readonly roles: readonly { readonly name: string }[];
  readonly commands: readonly { readonly name: string }[];
}

interface Draft {
  readonly faults: readonly object[];
  readonly [key: string]: unknown;
}

const VERDICTS = [0, 1, 3];
const LIMITS = "--workers 1 --run-timeout 5m";

/** The commands that keep a journal, each in a folder of its own. */
const campaignsOf = (protocol: string): string[] => [
  `hunt random.yaml --runs 1 --no-long-faults ${LIMITS} --out random`,
  `hunt failing.yaml --runs 1 --no-long-faults ${LIMITS} --out failing`,
  `hunt ${protocol} --runs 1 --no-long-faults --no-walks ${LIMITS} --out generated`,
  `sweep sweep.yaml --runs 1 ${LIMITS} --out sweep`,
  `sweep design.yaml --runs 1 ${LIMITS} --out design`,
];

const command = (build: string, cwd: string, line: string) =>
  runHere(line.split(" "), { program: join(build, ".dist/cli.js"), cwd, env: plainEnvironment() });

/** For each feature, the ways to write it. The first that the release accepts is taken. */
function featuresOf({ roles, commands }: Described): ((draft: Draft) => Draft)[][] {
  const setting = (keys: object) => (draft: Draft) => ({ ...draft, ...keys });
  const fault = (keys: object) => (draft: Draft) => ({ ...draft, faults: [...draft.faults, { at: "1s", ...keys }] });
  const newcomers = ["n9", "eu-9", ...roles.flatMap(({ name }) => [`${name}-9`, `${name}-eu-9`])];
  const names = commands.map(({ name }) => name).filter((name) => !name.includes("."));
  return [
    [
      // The first two leave a distance open.
      setting({ nodes: { eu: 1, us: 1, ap: 1 }, network: { zones: { "eu-us": "4ms", "us-ap": "6ms" } } }),
      setting({ network: { regions: "aws" } }),
      setting({ nodes: { eu: 2, us: 2 }, network: { zones: { "eu-us": "4ms" } } }),
    ],
    newcomers.map((name) => fault({ join: name })),
    names.flatMap((name) => ["random", true, 2].map((value) => fault({ [name]: value }))),
  ];
}

async function richestScenario(release: string, cwd: string, protocol: string): Promise<Draft> {
  const { matches } = JSON.parse((await command(release, cwd, `describe ${protocol} --json`)).stdout);
  let draft: Draft = { protocol, duration: "3s", workload: { rate: "2/s", from: "0s" }, faults: [] };
  for (const ways of featuresOf(matches[0])) {
    for (const way of ways) {
      writeFileSync(join(cwd, "probe.yaml"), stringify({ ...way(draft), guarantees: "off" }));
      // Loading is all that matters, so the run ends at once.
      const { code } = await command(release, cwd, "run probe.yaml --no-trace --run-events 1000 --out probe");
      if (!VERDICTS.includes(code!)) continue;
      draft = way(draft);
      break;
    }
  }
  return draft;
}

/** Returns a folder with the release's inputs and all that it wrote from them. */
async function writtenBy(release: string, protocol: string): Promise<string> {
  const recipe = createHash("sha256").update(read("test/releases/every-protocol.test.ts")).digest("hex").slice(0, 8);
  const kept = join(ROOT, ".splitbrain/releases/written", `${versionOf(release)}-${protocol}-${recipe}`);
  if (existsSync(kept)) return kept;

  const cwd = emptyFolder();
  const draft = await richestScenario(release, cwd, protocol);
  const vary = { "network.loss": ["0%", "1%"] };
  const inputs = {
    random: { ...draft, faults: [...draft.faults, { random: {}, between: ["500ms", "1500ms"] }] },
    // A hunt saves a scenario that breaks such a limit as it is, without the cost of shrinking.
    failing: { ...draft, duration: "8s", expect: { "messages.sent": "< 1" } },
    sweep: { ...draft, experiment: { vary } },
    design: { ...draft, guarantees: "off", experiment: { vary, minimize: "messages.sent" } },
  };
  for (const [name, scenario] of Object.entries(inputs)) writeFileSync(join(cwd, `${name}.yaml`), stringify(scenario));

  for (const line of ["run random.yaml --out run", "run sweep.yaml --no-trace --out run", ...campaignsOf(protocol)]) {
    const { code, stderr } = await command(release, cwd, line);
    expect(VERDICTS, `${versionOf(release)}: ${line}: ${stderr}`).toContain(code);
  }
  const failure = filesIn(cwd).find((name) => /^failing.*\.failure\.yaml$/.test(name));
  await command(release, cwd, `keep ${failure} kept`);
  writeFileSync(join(cwd, "run/link.txt"), (await command(release, cwd, "export random.yaml --to link")).stdout);

  const partial = `${kept}.${process.pid}`;
  cpSync(cwd, partial, { recursive: true });
  renameSync(partial, kept);
  return kept;
}

/** The output, which is all in subfolders. */
const filesIn = (cwd: string): string[] =>
  readdirSync(cwd, { recursive: true, encoding: "utf8" }).filter((name) => /^(?!probe)\w+[\\/]\w/.test(name));

/** Saves a link's scenario as the build's viewer would load it. */
async function saveLink(build: string, cwd: string): Promise<void> {
  const { fromLink } = await import(/* @vite-ignore */ join(build, "sim/scenario/versions/release.ts"));
  const [, packed = ""] = /run=([\w-]+)/.exec(readFileSync(join(cwd, "run/link.txt"), "utf8")) ?? [];
  writeFileSync(join(cwd, "run/link.yaml"), fromLink(String(inflateRawSync(Buffer.from(packed, "base64url")))));
}

/** By the end of a file's name: the command that opens it. */
const READERS: [RegExp, string][] = [
  [/^regressions.*\.yaml$/, `regressions FILE --nearby 0 ${LIMITS}`],
  [/\.yaml$/, "run FILE --no-trace --out read"],
  [/\.trace$/, "explain FILE --runs 0 --out read"],
  [/\.(hunt|sweep)\.jsonl$/, "merge FILE --out read"],
];

const KINDS = [".faults.yaml", ".failure.yaml", ".trace", ".hunt.jsonl", ".sweep.jsonl", "kept.yaml", "link.yaml"];

function protocolsOf(build: string): string[] {
  if (!isNightly) return ["raft"];
  const listed = execFileSync(process.execPath, [join(build, ".dist/cli.js"), "list", "protocols", "--json"]);
  return JSON.parse(String(listed)).map(({ name }: { name: string }) => name);
}

describe.each(earlierBuilds().map((release) => ({ release, version: versionOf(release) })))(
  "what $version wrote",
  { ...slow, timeout: 900_000 },
  ({ release, version }) => {
    const { now } = comparedBuilds();

    test.each(protocolsOf(release))("for %s opens and resumes", async (protocol) => {
      const cwd = emptyFolder();
      cpSync(await writtenBy(release, protocol), cwd, { recursive: true });
      await saveLink(now, cwd);
      const files = filesIn(cwd);
      expect(KINDS.filter((kind) => !files.some((name) => name.endsWith(kind)))).toEqual([]);

      for (const name of files) {
        const line = READERS.find(([ending]) => ending.test(name))?.[1].replace("FILE", name);
        if (line === undefined) continue;
        const { code, stderr } = await command(now, cwd, line);
        const stillFails = /^(failing|regressions).*\.yaml$/.test(name);
        expect.soft(stillFails ? [1] : VERDICTS, `${line}: ${stderr}`).toContain(code);
      }

      for (const line of campaignsOf(protocol)) {
        const { code, stderr } = await command(now, cwd, `${line} --resume`);
        // Runs of two different protocols must not be mixed, so a corrected protocol's journal is only read.
        const hasOtherDigest = code === 2 && stderr.includes("had the digest");
        if (hasOtherDigest && isCorrected(`journals of ${protocol} from ${version}`, "another digest")) continue;

        expect.soft(VERDICTS, `${line}: ${stderr}`).toContain(code);
        expect.soft(stderr, line).toContain("resuming after");
        expect.soft(stderr, line).not.toContain("so it stays");
      }
    });
  },
);
