/**
 * The instance that `debug` inspects in a stopped run: its processes, its folders, and a way to act inside it.
 *
 * "Real" ids and paths are those of the machine that runs Splitbrain, as opposed to those that the instance sees.
 * `withoutMachine` hides that machine from the simulation, as in a normal run.
 */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { formatInstant } from "../../explain/index.ts";
import { imageFor } from "../images/service.ts";
import type { Boot } from "../../guests/programs/boot.ts";
import { existingHost, locate } from "../../guests/programs/host.ts";
import { ProgramProcess } from "../../guests/programs/process.ts";
import { INSPECT, planEmptyBoot, planInspection } from "../host/inspection.ts";
import { runningServicesOf } from "../host/protocol.ts";
import type { Member, RunningServices } from "../host/run.ts";
import { exitText } from "../verdict/findings.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { originAt } from "../../runtime/host.ts";
import type { SimulatedNode } from "../../world/node/simulated-node.ts";
import { UsageError } from "../../input/usage-error.ts";
import type { Rerun } from "./rerun.ts";

export interface ProcessEntry {
  /** As the instance's own `ps` shows them. */
  readonly id: number;
  readonly parent: number;
  readonly realId: number;
  /** A real path. */
  readonly executable: string;
}

const MAX_TITLE_LENGTH = 70;

/** A process's command line, shortened. */
export function titleOf({ realId }: Pick<ProcessEntry, "realId">): string {
  const words = readFileSync(`/proc/${realId}/cmdline`, "utf8");
  return words
    .replace(/[\0\s]+/g, " ")
    .trim()
    .slice(0, MAX_TITLE_LENGTH);
}

export class Target {
  readonly name: string;
  readonly rerun: Rerun;
  readonly node: SimulatedNode;
  readonly #services: RunningServices;
  readonly #member: Member;

  constructor(rerun: Rerun, name: string) {
    const { world } = rerun;
    this.name = name;
    this.rerun = rerun;
    this.node = world.simulated(world.endpoint(name));
    this.#services = runningServicesOf(world.supervisor) as RunningServices;
    this.#member = this.#services.members.get(name) as Member;
  }

  /** Undefined while it is down. */
  get process(): ProgramProcess | undefined {
    const { process } = this.#member;
    return process instanceof ProgramProcess && process.crash === undefined ? process : undefined;
  }

  /** How its process exited, as the end of a sentence such as "api is down". Empty if a fault ended it. */
  get whyDown(): string {
    const { world, lastBoots } = this.rerun;
    const exit = world.supervisor.notes.findLast(({ type, node }) => type === "exit" && node === this.name);
    const bootEvent = lastBoots.get(world.endpoint(this.name)) ?? 0;
    return exit?.type === "exit" && exit.event >= bootEvent ? `: it ${exitText(exit)}` : "";
  }

  get isFinishedJob(): boolean {
    return this.#member.job === "finished";
  }

  /** The real folder that a `command` sees as /app. */
  get project(): string {
    return this.#services.workspace.folder;
  }

  /** The real folder that it sees as its root. */
  get root(): string {
    const { container } = this.#member.service;
    const image = this.rerun.world.supervisor.deployedOn(this.name);
    if (container === undefined) return "/";
    return imageFor(image === undefined ? container : { image }, this.#services.workspace).root;
  }

  /** A rerun may have replayed the first run's recording. This brings the real processes and files up to date. */
  catchUp(): void {
    try {
      existingHost(this.#services, this.name)?.sandbox.supervisor.leave();
    } catch (error) {
      throw locate(this.#member.service, error);
    }
  }

  /** Runs a handler of the instance now, whether or not it is paused or busy. */
  act(act: (boot: Boot) => void): void {
    planInspection(this.#member, act);
    const origin = originAt(this.rerun.world.events - 1);
    withoutMachine(() => this.node.handle({ type: "timer", name: INSPECT, key: "" }, origin));
  }

  /** Starts a machine that is down without its program. Returns false if it has never run. */
  bootEmpty(): boolean {
    const { node, rerun } = this;
    if (!planEmptyBoot(this.#services, this.name)) return false;
    // A process that has just exited is closed in the same instant.
    rerun.step(rerun.world.now, () => !node.isUp);
    // The arguments are the event that causes the boot, and the fault that does (-1 for none).
    withoutMachine(() => node.boot(rerun.world.events - 1, -1));
    return true;
  }

  /** Ends every pause that a fault has put on the instance. */
  resume(): void {
    withoutMachine(() => this.rerun.faults.forEach(({ id }) => this.node.releasePaused(id)));
  }

  /** The running program. Throws a UsageError if the instance is down, or its program has not started. */
  requireProgram(): ProgramProcess {
    if (this.process?.hasStarted === true) return this.process;
    throw new UsageError(
      `${this.name} is not running at ${formatInstant(this.rerun.world.now)}${this.whyDown}`,
      "Choose another moment with --at. Without a debugger, a shell shows the files of an instance that is down.",
    );
  }

  /** Listing them does not change the run. */
  processes(): ProcessEntry[] {
    const { reports } = this.requireProgram().sandbox.supervisor.request([{ kind: "processes" }]);
    return reports.map(({ id, values: [parent, realId], bytes }) => ({ id, parent, realId, executable: `${bytes}` }));
  }

  /**
   * The process with `id`, or else the only candidate that is not an ancestor of another. That skips launchers such as
   * `sh -c` and `npm`. With a `runtime`, only its processes are candidates. Throws a UsageError unless one remains.
   */
  choose(id: number | undefined, runtime?: { readonly title: string; readonly executable: RegExp }): ProcessEntry {
    const processes = this.processes();
    const candidates = processes.filter(({ executable }) => runtime?.executable.test(basename(executable)) !== false);
    const isDescendant = (entry: ProcessEntry | undefined, ancestor: number): boolean => {
      if (entry === undefined) return false;
      if (entry.parent === ancestor) return true;
      const parent = processes.find((other) => other.id === entry.parent);
      return isDescendant(parent, ancestor);
    };
    const isLauncher = (entry: ProcessEntry): boolean => candidates.some((other) => isDescendant(other, entry.id));
    const chosen = candidates.filter((entry) => (id ? entry.id === id : !isLauncher(entry)));
    if (chosen.length === 1) return chosen[0] as ProcessEntry;

    const what = runtime === undefined ? "process" : `${runtime.title} process`;
    const list = (candidates.length > 0 ? candidates : processes)
      .map((entry) => `\n${entry.id}  ${titleOf(entry)}`)
      .join("");
    if (candidates.length === 0) {
      throw new UsageError(`${this.name} has no ${what}`, `If it starts later, pass --at. Its processes are:${list}`);
    }
    const problem = id === undefined ? `has more than one ${what}` : `has no ${what} ${id}`;
    throw new UsageError(`${this.name} ${problem}`, `Pass --process with one of these ids:${list}`);
  }
}
