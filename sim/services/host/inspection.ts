/** What `splitbrain debug` does to the instances of a run that it has stopped. */
import type { Instance, ServiceProcess } from "../../guests/contract/kind.ts";
import type { Boot } from "../../guests/programs/boot.ts";
import { existingHost } from "../../guests/programs/host.ts";
import { ProgramProcess } from "../../guests/programs/process.ts";
import type { Member, RunningServices } from "./run.ts";

/** The timer in whose handler an instance is inspected. */
export const INSPECT = "(inspect)";

const actions = new WeakMap<Member, (boot: Boot) => void>();
const withoutProgram = new WeakSet<Member>();

/** The next INSPECT timer of the instance does this. */
export const planInspection = (member: Member, act: (boot: Boot) => void): void => void actions.set(member, act);

export function inspect(member: Member): void {
  const act = actions.get(member);
  if (act !== undefined && member.process instanceof ProgramProcess) member.process.inspect(act);
}

/** Its next boot starts no program, so its files stay as they are. False if it has never run, and so has no files. */
export function planEmptyBoot(run: RunningServices, name: string): boolean {
  if (existingHost(run, name)?.launch === undefined) return false;
  withoutProgram.add(run.members.get(name) as Member);
  return true;
}

/** Undefined unless such a boot is planned. */
export function emptyBootOf(member: Member, instance: Instance): ServiceProcess | undefined {
  const host = withoutProgram.has(member) ? existingHost(instance.run, instance.ctx.self) : undefined;
  return host?.launch && new ProgramProcess(instance, host, { launch: { ...host.launch, path: "", argv: [] } });
}
