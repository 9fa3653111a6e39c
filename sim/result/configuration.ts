/** The settings that a run of a preset simulated, and where each came from. */
import type { FilePlace, SettingsFinding, UnknownFile } from "../configuration/findings.ts";

export type SettingValue = string | number | boolean;

/** Without a file, it is a default or follows from other settings. */
export interface SimulatedSetting extends Partial<FilePlace> {
  /** Its path below `options`. */
  readonly option: string;
  /** The real system's name, which differs from the option's only for Kafka's properties. */
  readonly name: string;
  readonly value: SettingValue;
  readonly default?: SettingValue;
  readonly isDefault: boolean;
}

export interface Configuration {
  /** The real program that the model stands for. */
  readonly system: string;
  /** The nodes at the start, by role. Without roles, they are all `node`. */
  readonly cluster: readonly { readonly role: string; readonly count: number }[];
  readonly racks?: readonly { readonly dataCentre: string; readonly rack: string; readonly count: number }[];
  /** The real client that the clients behave like. */
  readonly client?: string;
  readonly settings: readonly SimulatedSetting[];
  readonly findings: readonly SettingsFinding[];
  /** By role: where its number of nodes is given. */
  readonly sizesAt?: { readonly [role: string]: FilePlace };
  readonly unknownFiles?: readonly UnknownFile[];
  /** The settings that have several values in the files, of which one is simulated. */
  readonly conflicts?: readonly string[];
  /** The settings that matter under faults, and have no model. */
  readonly unmodelled?: readonly string[];
  /** The settings without a model that can weaken durability. */
  readonly weakening?: { readonly [name: string]: string };
}
