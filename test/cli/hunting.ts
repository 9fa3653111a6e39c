/** Hunts as a user starts them, and scenarios for them. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { HuntResult } from "../../sim/app/hunt/result.ts";
import { emptyFolder, root, splitbrain } from "./cli.ts";

/** A short run that finds something to do: about a thousand events. */
export const quick = `version: 2
name: Quick
protocol: raft
nodes: 3
duration: 3s
network: { latency: 1ms..3ms }
workload: { clients: 1, rate: 20/s, operations: { read: 50, write: 50 }, from: 500ms }
expect: { linearizable: true }
`;

/** A cluster with a mistake: two of the first five seeds show it, each in another way. */
export const broken = `version: 2
name: Broken
seed: 6
protocol: raft
options: { mutant: quorum-off-by-one }
nodes: 5
duration: 4s
network: { latency: 1ms..3ms }
workload: { clients: 1, rate: 40/s, operations: { read: 50, write: 50 }, from: 500ms }
expect: { linearizable: true }
`;

/** Of one node that answers everything, but for what the handler of \`read\` does before. */
export function moduleWith(read: string, others = ""): string {
  return `import { defineProtocol } from "splitbrain";
const kept = { count: 0 };
export default defineProtocol({
  name: "mine",
  boot: () => ({ reads: 0 }),
  onMessage: {},
  onRequest: {
    read(state, request, ctx) {
      state.reads += 1;
      ${read}
      ctx.reply(request, { type: "ok", value: null });
    },
  },
  inspect: (state) => ({ reads: state.reads }),
  ${others}
});
`;
}

/** Its protocol is a module beside it: each seed picks a number from 0 to 3 at its first read, of which there is one, as nothing restarts its node. */
export const withModule = `version: 2
name: Mine
protocol: ./mine.js
nodes: 1
duration: 1s
network: { latency: 1ms }
workload: { clients: 1, rate: 20/s, operations: { read: 1 }, from: 0s }
faults: [{ random: { kinds: [pause] } }]
`;

/** One seed in eight fails, in one of two ways. These failures shrink much faster than those of `broken`. */
export const sometimes = {
  "mine.js": moduleWith('if (state.reads === 1 && ctx.pick([0, 1, 2, 3, 4, 5, 6, 7]) === 0) {\n' +
    'if (ctx.pick([true, false])) throw new Error("left");\nthrow new Error("right"); }'),
  "mine.yaml": withModule,
};

export function folderWith(files: { readonly [name: string]: string }): string {
  const folder = emptyFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

export interface Hunted {
  readonly code: number | null;
  readonly stderr: string;
  readonly result: HuntResult;
}

export async function huntJson(args: readonly string[], cwd: string): Promise<Hunted> {
  const { code, stdout, stderr } = await splitbrain(["hunt", ...args, "--json"], { cwd });
  if (stdout === "") throw new Error(`no JSON: ${stderr}`);
  return { code, stderr, result: JSON.parse(stdout) as HuntResult };
}

/** A passing hunt's result, read from a stored journal. A test of wording needs no hunt of its own. */
export async function storedHunt(): Promise<HuntResult> {
  const journal = join(root, "test/releases/stored/0.14-abd-seed1.hunt.jsonl");
  return JSON.parse((await splitbrain(["merge", journal, "--json"], { cwd: emptyFolder() })).stdout) as HuntResult;
}

/** All but what depends on the machine. */
export function withoutTime({ wallTimeMs: _, ...rest }: HuntResult): Omit<HuntResult, "wallTimeMs"> {
  return rest;
}
