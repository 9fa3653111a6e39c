/** A protocol module whose default export names a Maelstrom workload and the command that runs a node. */
import { dirname, resolve } from "node:path";
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import { UnsupportedError } from "../../guests/common/guest.ts";
import { workloads, type WorkloadName } from "../../guests/maelstrom/workloads/index.ts";
import { maelstromProgram, type MaelstromProgram } from "../../guests/programs/maelstrom.ts";
import { didYouMean, inputError, InputError } from "../../scenario/reading/diagnostics.ts";
import type { ProtocolModule } from "./module.node.ts";

const KEYS = ["maelstrom", "command", "folder", "env"];

const isText = (value: unknown): value is string => typeof value === "string";

function checked(declared: { readonly [key: string]: unknown }, { file, path }: PlannedModule): MaelstromProgram {
  const { maelstrom, command, folder = ".", env = {} } = declared;
  const unknown = Object.keys(declared).find((key) => !KEYS.includes(key));
  if (unknown !== undefined) throw inputError(file, `unknown key \`${unknown}\`${didYouMean(unknown, KEYS)}`);
  if (!isText(maelstrom) || !Object.hasOwn(workloads, maelstrom)) {
    throw inputError(file, "`maelstrom` must name a workload", `They are ${Object.keys(workloads).join(", ")}.`);
  }
  if (!Array.isArray(command) || command.length === 0 || !command.every(isText)) {
    throw inputError(file, "`command` must be a list of words", 'For example: ["python3", "node.py"]');
  }
  if (!isText(folder)) throw inputError(file, "`folder` must be a path");
  if (typeof env !== "object" || env === null || !Object.values(env).every(isText)) {
    throw inputError(file, "`env` must map names to strings");
  }
  return {
    maelstrom: maelstrom as WorkloadName,
    command,
    folder: resolve(dirname(path), folder),
    env: env as MaelstromProgram["env"],
  };
}

/** Nothing starts before the first boot. Throws an InputError. */
export function openMaelstromProgram(declared: object, bundled: PlannedModule): ProtocolModule {
  const protocol = maelstromProgram(checked({ ...declared }, bundled), bundled.file);
  return {
    protocol,
    bundled,
    files: [],
    renew: () => protocol,
    locate: (error) =>
      error instanceof UnsupportedError ? new InputError([error.diagnostic]) : inputError(bundled.file, error.message),
  };
}
