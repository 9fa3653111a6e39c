/** Prepares a script for `native/shim/inspect/python.c`, which runs it inside a Python process at the next SIGRTMAX. */
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { UsageError } from "../../input/usage-error.ts";
import type { ProcessEntry } from "./target.node.ts";

const FUNCTIONS = ["PyGILState_Ensure", "PyRun_SimpleStringFlags", "PyGILState_Release"];
const ET_DYN = 3;

/** The interpreter is in a library, or else in the executable. */
function addressesIn({ realId, executable }: ProcessEntry): bigint[] {
  const maps = readFileSync(`/proc/${realId}/maps`, "utf8");
  const files = [...maps.matchAll(/^(\w+)-\w+ \S+ 0+ \S+ \d+ +(\/.*)$/gm)];
  const library = files.find((file) => /\/libpython\d\.\d[^/]*$/.test(file[2] ?? ""));
  const [, start = "0", path = executable] = library ?? files.find((file) => file[2] === executable) ?? [];
  const base = readFileSync(path).readUInt16LE(16) === ET_DYN ? BigInt(`0x${start}`) : 0n;
  const { stdout } = spawnSync("nm", ["-D", "--defined-only", path], { encoding: "utf8", maxBuffer: 1 << 26 });
  return FUNCTIONS.map((name) => {
    const offset = new RegExp(`^(\\w+) T ${name}$`, "m").exec(stdout ?? "")?.[1];
    if (offset !== undefined) return base + BigInt(`0x${offset}`);
    throw new UsageError(`\`nm\` does not find ${name} in ${path}`, "--debugpy needs CPython, and binutils.");
  });
}

/** `folder` is the instance's private folder. */
export function writePythonScript(python: ProcessEntry, folder: string, script: string): void {
  const addresses = Buffer.from(BigUint64Array.from(addressesIn(python)).buffer);
  writeFileSync(`${folder}/python-script`, Buffer.concat([addresses, Buffer.from(script)]));
}
