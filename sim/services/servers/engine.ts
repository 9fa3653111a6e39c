/** What differs between the servers. Each is a program with a set-up and an observer. */
import type { Launch } from "../../guests/programs/boot.ts";
import { ProgramError } from "../../guests/programs/errors.ts";
import type { Host } from "../../guests/programs/host.ts";
import type { Observed, ProgramProcess } from "../../guests/programs/process.ts";
import type { Sandbox } from "../../guests/programs/sandbox.ts";
import type { Observer } from "../../guests/programs/surroundings.ts";
import type { Instance } from "../../guests/contract/kind.ts";
import type { ServerBehaviour } from "./member.ts";
import type { Installation } from "./programs.ts";

export type Settings = { readonly [name: string]: string | number };

export interface Engine {
  readonly program: Installation;
  readonly launch: Launch;
  /** Set if the server is replicated. */
  readonly Process?: (new (instance: Instance, host: Host, behaviour: ServerBehaviour) => ProgramProcess) | undefined;
  /** Leaves the state that every run starts from in /data, and checks that the server follows virtual time. */
  prepare(sandbox: Sandbox, cpuLimitMs: number | undefined): void;
  /** Called for each run. The result is called before each boot. */
  observers(sandbox: Sandbox): (observed: Observed) => Observer;
}

const nothing = (): void => undefined;
export const unobserved: Observer = {
  onOpen: nothing,
  onInput: nothing,
  onOutput: nothing,
  onClose: nothing,
  onSync: nothing,
  onIdle: nothing,
  lastRequest: "",
};

export function refuseSettings(settings: Settings, reserved: RegExp, chosen = "files and sockets"): void {
  const name = Object.keys(settings).find((setting) => reserved.test(setting) || !/^\w[\w.-]*$/.test(setting));
  if (name === undefined) return;
  const hint = `Splitbrain chooses the server's ${chosen}. To choose them yourself, start it with \`command\`.`;
  throw new ProgramError(`the setting \`${name}\` cannot be changed`, hint);
}
