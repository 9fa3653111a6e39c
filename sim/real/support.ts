/** Checks that the real host, which runs nodes as real processes (`--host real`), supports all that a scenario uses. */
import { countOf, listOf } from "../explain/index.ts";
import { kindsWhere } from "../faults/kinds.ts";
import { seconds } from "../kernel/time.ts";
import type { AnyProtocol } from "../protocol.ts";
import type { FaultConfig, WorldConfig } from "../world/config.ts";
import { waitsForUnpersisted } from "../world/faults/unpersisted.ts";
import { takesTime } from "../world/node/cpu.ts";
import { RealHostError } from "./error.ts";

const MAX_NODES = 32;
const MAX_DURATION_NS = seconds(3600);

const supportedFaults = kindsWhere(({ onRealHost }) => onRealHost);

/** Throws a RealHostError that names what is not supported. */
export function requireSupport({ nodes, duration, faults, schedule, options }: WorldConfig): void {
  // A scenario with `services` is recognized by these two options.
  if ("deployment" in options && "checkFromNs" in options) {
    throw new RealHostError("--host real cannot run `services`", "Run the scenario without --host real.");
  }
  if (schedule !== undefined) {
    throw new RealHostError("--host real cannot follow a `schedule`", "Run the scenario without --host real.");
  }
  if (process.platform === "win32") {
    throw new RealHostError("--host real needs POSIX signals, which Windows lacks", "Use WSL.");
  }
  if (nodes.length > MAX_NODES) {
    throw new RealHostError(
      `--host real runs at most ${MAX_NODES} nodes, and this scenario has ${countOf(nodes.length, "node")}`,
    );
  }
  if (duration > MAX_DURATION_NS) {
    throw new RealHostError(
      "--host real runs in real time, so `duration` must be at most 1h",
      "For example: --set duration=30s",
    );
  }

  const refused = [...new Set(faults.flatMap(unsupportedIn))];
  if (refused.length === 0) return;
  throw new RealHostError(
    `--host real does not support the ${refused.length === 1 ? "fault" : "faults"} ${listOf(refused.map((name) => `\`${name}\``))}`,
    `It supports ${listOf([...supportedFaults, "the protocol's commands"])}. Remove the others, or run without --host real.`,
  );
}

/** Throws a RealHostError if a fault waits for something that only the simulator sees. */
export function requireTriggers({ faults }: WorldConfig, protocol: AnyProtocol): void {
  if (faults.some((fault) => waitsForUnpersisted(fault, protocol))) {
    throw new RealHostError(
      "--host real does not support `when: unpersisted`",
      "Run the scenario without --host real.",
    );
  }
}

/** Names what the real host cannot do of this fault, such as `crash with lose: …`. Empty if it can do all. */
function unsupportedIn({ kind, isCommand, params }: FaultConfig): string[] {
  if (isCommand === true) return [];
  if (!supportedFaults.includes(kind)) return [kind];
  if (kind !== "crash") return [];
  const { amid, lose } = params as { readonly amid?: string; readonly lose: string };
  return [
    ...(amid === undefined ? [] : [`crash with amid: ${amid}`]),
    ...(lose === "unsynced" || lose === "disk" ? [] : [`crash with lose: ${lose}`]),
  ];
}

/** The settings that describe simulated hardware, which the real machine replaces. */
export function replacedSettings({ clocks, cpu }: WorldConfig): string[] {
  const hasClockErrors = [...clocks.offset, ...clocks.drift].some((value) => value !== 0);
  return [
    ...(hasClockErrors ? ["`clocks` does not apply to nodes on the real host: they share this machine's clock"] : []),
    ...(takesTime(cpu) ? ["`cpu` does not apply on the real host: nodes run at this machine's speed"] : []),
  ];
}
