/**
 * Notes that are collected while a real system's configuration files, such as redis.conf, are read into a scenario.
 * The report shows them, so that a user knows which settings the simulation does not reflect.
 */

export interface FilePlace {
  readonly file: string;
  readonly line: number;
}

/** A number of members that a file gives. `role` is set for a system's second kind of node. */
export interface ListedSize extends FilePlace {
  readonly name: string;
  readonly count: number;
  readonly role?: string | undefined;
  /** Whether it covers every member, and so may decide the cluster's size. */
  readonly isComplete: boolean;
}

export type SettingsFinding = FilePlace &
  (
    | { readonly type: "ignored"; readonly name: string; readonly remedy: string }
    /** A modelled name that no reader has used. */
    | { readonly type: "unread"; readonly name: string }
    /** A preset's constant, to which the file gives another value. */
    | { readonly type: "fixed"; readonly name: string }
    /** Used, although the real system would not read it there. */
    | { readonly type: "listed"; readonly name: string; readonly remedy?: string }
    | { readonly type: "include"; readonly name: string }
    /** A Compose file, whose services only `assess` counts. */
    | { readonly type: "services" }
    /** Helm values, which leave out the chart's defaults. */
    | { readonly type: "chart" }
    /** One member's setting, and the node that it was applied to. */
    | { readonly type: "member"; readonly name: string; readonly node: string }
    | (ListedSize & { readonly type: "size"; readonly simulated: number; readonly isStated: boolean })
  );

/** A file from which nothing was read, and that is not one of the system's own. */
export interface UnknownFile {
  /** Its syntax error. */
  readonly problem?: { readonly line: number; readonly text: string };
  readonly file: string;
  /** The kinds of its Kubernetes resources. */
  readonly resources: readonly string[];
}

/** What reading the files leaves for the report. */
export class SettingsRecord {
  readonly findings: SettingsFinding[] = [];
  readonly sizes: ListedSize[] = [];
  /** The files that have no setting of the protocol. */
  readonly unusedFiles = new Set<string>();
  readonly unknownFiles: UnknownFile[] = [];
  /** The settings without a model that can weaken durability, with their values. */
  readonly weakening = new Map<string, string>();
  /** The names of all that matter under faults and have no model. */
  readonly unmodelled = new Set<string>();
  /** The settings that have several values in the files. */
  readonly conflicts = new Set<string>();
  /** The keys of the scenario that a complete list has set, such as `nodes`. */
  readonly decided: { readonly path: string; readonly value: string }[] = [];
  /** By option: the property that has set it, if that has another name. */
  readonly properties = new Map<string, { readonly name: string; readonly text: string }>();
}

export const distinct = (findings: readonly SettingsFinding[]): SettingsFinding[] => [
  ...new Map(findings.map((finding) => [JSON.stringify(finding), finding])).values(),
];
