/** Mechanical mutants of bundled protocols: one call of `ctx.persist` is deleted, or moved to the background. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";

export interface PersistMutant {
  readonly name: string;
  readonly protocol: string;
  /** Its file in `protocols`, and the file's text with the mutation. */
  readonly file: string;
  readonly text: string;
}

/** By file: which of its calls, from 1. The second in `raft/election.ts` only saves a term early, so it is no bug. */
const CALLS: readonly (readonly [file: string, nth: number])[] = [
  ["abd/index.ts", 1],
  ["chain/index.ts", 1],
  ["multi-paxos/acceptor.ts", 1],
  ["multi-paxos/election.ts", 1],
  ["raft/election.ts", 1],
  ["raft/replication.ts", 1],
  ["raft/requests.ts", 1],
  ["two-phase-commit/index.ts", 2],
  ["two-phase-commit/index.ts", 3],
  ["viewstamped/replica.ts", 1],
];
const CALL = "ctx.persist(";
/** Each takes the place of `CALL`, and ignores its argument. */
const MUTATIONS = {
  deleted: "Function.prototype(",
  background: "ctx.persist.bind(ctx, { background: true })(",
};

export function persistMutants(root: string): PersistMutant[] {
  return CALLS.flatMap(([file, nth]) => {
    const pieces = readFileSync(join(root, "protocols", file), "utf8").split(CALL);
    if (pieces.length <= nth) throw new Error(`protocols/${file} has no call ${nth} of ctx.persist`);

    return Object.entries(MUTATIONS).map(([mutation, call]) => ({
      name: `${file.replace(/(\/index)?\.ts$/, "").replace("/", "-")}-${nth}-${mutation}`,
      protocol: file.split("/")[0]!,
      file,
      text: pieces.slice(0, nth).join(CALL) + call + pieces.slice(nth).join(CALL),
    }));
  });
}

/** Builds one module with the checkout's `assertProperty`, and with the mutant as its default export. */
export async function buildMutant(checkout: string, mutant: PersistMutant, outfile: string): Promise<void> {
  const mutatedPath = join(checkout, "protocols", mutant.file);
  const replaceFiles: Plugin = {
    name: "mutant",
    setup(on) {
      on.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        // Only the real build can read the bundled scenarios, and a property needs none.
        const isScenarios = path === join(checkout, "sim/scenario/bundled.ts");
        if (isScenarios) return { contents: "export const bundledScenarios = {}, designFiles = {};" };
        return path === mutatedPath ? { contents: mutant.text, loader: "ts" } : undefined;
      });
    },
  };

  const contents = `export { assertProperty } from "./sim/index.ts";
    import { protocols } from "./protocols/index.ts";
    export default protocols[${JSON.stringify(mutant.protocol)}];`;
  await build({
    stdin: { contents, loader: "ts", resolveDir: checkout },
    bundle: true,
    format: "esm",
    platform: "node",
    packages: "external",
    outfile,
    plugins: [replaceFiles],
  });
}
