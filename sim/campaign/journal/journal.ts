/**
 * A campaign's journal: JSON Lines, each `{"sum":…,"entry":…}` with a checksum of its entry's text. The first entry says
 * which campaign it is; each further one is an outcome, in the order in which they came. It is only ever added to, so that
 * a program that is killed loses at most the line that it was writing.
 */
import type { Fingerprint } from "../../trace/fingerprints.ts";
import { parseDocument } from "yaml";
import { equal } from "../../data/equal.ts";
import { isEarlier } from "../../scenario/versions/release.ts";
import { withoutPrefixes } from "../../scenario/versions/prefixed-names.ts";
import { Digest } from "../../data/digest.ts";
import type { CampaignPlan, Outcome, PlannedModule } from "../jobs/job.ts";
import type { ShardHeader } from "./shard.ts";
import { upgraded, versionOfMetrics } from "./stored-outcome.ts";
import { shellQuoted } from "../../text/shell.ts";

/** Of the journal's format. */
export const JOURNAL_VERSION = 1;

interface NamedModule {
  readonly name: string;
  readonly digest: string;
  readonly identity?: string;
}

/** What must be the same for a campaign to be carried on. */
export interface JournalHeader {
  readonly journal: number;
  /** The version that began it. Not compared: rerunning a recorded seed shows whether it matters. */
  readonly program: string;
  readonly firstSeed: number;
  /** Modules as their names and digests of their texts. */
  readonly plan: Omit<CampaignPlan, "module" | "otherModules" | "model" | "invariants"> & { readonly module?: NamedModule | undefined };
  readonly otherModules?: readonly NamedModule[] | undefined;
  /** Of the scenario's own model. */
  readonly model?: NamedModule | undefined;
  readonly invariants?: NamedModule | undefined;
  /** What steers the search, where something does, with its settings. */
  readonly steering?: string | undefined;
  /** Of a search for a design: the `repeat` that it began with. */
  readonly repeat?: number | undefined;
  /** Of the scenario's secrets, so that `merge` masks them even if they have since been replaced. Not compared. */
  readonly secrets?: readonly Fingerprint[] | undefined;
  /** Which part of the campaign it is, where it is not the whole. */
  readonly shard?: ShardHeader | undefined;
}

export type JournalEntry =
  | JournalHeader
  /** An outcome, and when it came: milliseconds of wall time since the campaign began, interruptions left out. */
  | { readonly outcome: Outcome; readonly atMs: number }
  /** Secrets that only the failures' traces showed. A reader adds them to the header's. */
  | { readonly credentials: readonly Fingerprint[] }
  /** The campaign came to its end here. */
  | { readonly end: true; readonly by?: string; readonly asWritten?: Outcome | undefined };

export interface Journal {
  readonly header: JournalHeader;
  /** By index. */
  readonly outcomes: ReadonlyMap<number, Outcome>;
  readonly elapsedMs: number;
  /** Whether the campaign came to its end. */
  readonly isEnded: boolean;
  /** What it ended by, where it says so. */
  readonly endedBy?: string | undefined;
  /** A hunt's run of the scenario as written, if it failed or has remarks. */
  readonly asWritten?: Outcome | undefined;
  /** Lines, from 1, that are not as they were written. Their runs are to be done again. */
  readonly damaged: readonly number[];
}

/** A journal that cannot be carried on: one sentence, and what to do. */
export class JournalError extends Error {
  override readonly name = "JournalError";
  readonly hint: string | undefined;

  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

export function journalHeader(program: string, plan: CampaignPlan, firstSeed: number, steering?: string): JournalHeader {
  const { module, otherModules, model, invariants, ...rest } = plan;
  const named = (one: PlannedModule): NamedModule =>
    ({ name: one.name, digest: digestOf(one.text), identity: one.identity });
  return { journal: JOURNAL_VERSION, program, firstSeed, plan: { ...rest, module: module && named(module) },
    model: model && named(model), otherModules: otherModules?.map(named),
    invariants: invariants && named(invariants), steering };
}

/** One line of a journal, its newline included. */
export function journalLine(entry: JournalEntry): string {
  const outcome = "outcome" in entry ? { ...entry.outcome, ...versionOfMetrics(entry.outcome) } : undefined;
  const text = JSON.stringify({ ...entry, outcome });
  return `{"sum":"${digestOf(text)}","entry":${text}}\n`;
}

const LINE = /^\{"sum":"([0-9a-f]{16})","entry":(.*)\}$/;

function readLine(line: string): JournalEntry | undefined {
  const [, sum, text] = LINE.exec(line) ?? [];
  if (sum === undefined || text === undefined || digestOf(text) !== sum) return undefined;
  return JSON.parse(withoutPrefixes(text)) as JournalEntry;
}

/** Reads a journal's whole lines. Throws a JournalError where it is none, or of a version that this program does not know. */
export function readJournal(lines: Iterable<string>, name: string): Journal {
  let header: JournalHeader | undefined;
  const outcomes = new Map<number, Outcome>();
  const damaged: number[] = [];
  let elapsedMs = 0;
  let isEnded = false;
  let endedBy: string | undefined;
  let asWritten: Outcome | undefined;
  let number = 0;
  for (const line of lines) {
    number += 1;
    const entry = readLine(line);
    if (header === undefined) header = headerOf(entry, name);
    else if (entry === undefined) damaged.push(number);
    else if ("credentials" in entry) header = { ...header, secrets: [...(header.secrets ?? []), ...entry.credentials] };
    else if ("outcome" in entry) {
      outcomes.set(entry.outcome.index, upgraded(entry.outcome));
      elapsedMs = Math.max(elapsedMs, entry.atMs);
      isEnded = false;
    } else if ("end" in entry) [isEnded, endedBy, asWritten] = [true, entry.by, entry.asWritten];
  }
  return { header: header ?? headerOf(undefined, name), outcomes, elapsedMs, isEnded, endedBy: isEnded ? endedBy : undefined, damaged,
    asWritten };
}

function headerOf(entry: JournalEntry | undefined, name: string): JournalHeader {
  if (entry === undefined || !("journal" in entry)) throw new JournalError(`${name} is not a journal of a hunt or sweep, or its first line is damaged`);
  const plan = isEarlier(entry.program) ? { ...entry.plan, storedBy: entry.program } : entry.plan;
  // The first release could run a guided hunt. It resumes like any other.
  const steering = entry.steering === "guided" ? undefined : entry.steering;
  if (entry.journal <= JOURNAL_VERSION) return { ...entry, plan, steering };
  throw new JournalError(`${name} was written by a newer version of Splitbrain (journal format ${entry.journal}); this version reads formats up to ${JOURNAL_VERSION}`);
}

/** The recorded runs that have a digest, in order. */
export function repeatableRuns({ outcomes }: Pick<Journal, "outcomes">): Outcome[] {
  return [...outcomes.values()].filter(({ digest }) => digest !== "").sort((a, b) => a.index - b.index);
}

/** Whether two texts have the same settings, whatever their order, layout, comments and release, and apart from `ignored`. */
export function isSameScenario(text: string, other: string, ignored: object = {}): boolean {
  const settingsOf = (source: string) => ({ ...parseDocument(source, { merge: true }).toJS(), writtenBy: undefined,
    ...ignored });
  return text === other || equal(settingsOf(text), settingsOf(other));
}

/** What to do with a journal that `--resume` refuses. */
export function cannotResumeHint(path: string): string {
  return `\`splitbrain merge ${shellQuoted(path)}\` prints its report. Leave out --resume to start over, or use --out to choose another folder.`;
}

/** How the steering of a sweep begins: its cells follow. */
export const MATRIX = "matrix ";

/** What tells a journal's campaign from this one, in words; empty where nothing does. */
export function differencesOf(journal: JournalHeader, ours: JournalHeader): string[] {
  const differs = (a: unknown, b: unknown): boolean => JSON.stringify(a) !== JSON.stringify(b);
  const { plan } = ours;
  const rows: readonly (readonly [isDifferent: boolean, words: string])[] = [
    [!isSameScenario(journal.plan.text, plan.text), "the scenario, including overrides"],
    [differs(journal.plan.overrides, plan.overrides), "the --set overrides"],
    [differs(journal.plan.varied, plan.varied), "the settings that vary between runs"],
    [differs(chosen(journal.plan), chosen(plan)), "--vary or --default-options"],
    [journal.plan.mutant !== plan.mutant, `the mutant (${journal.plan.mutant ?? "none"} and ${plan.mutant ?? "none"})`],
    [!isSameModule(journal.plan.module, plan.module), "the protocol module"],
    [!hasSameOtherModules(journal, ours), "the protocol module of a later cell"],
    [differs(journal.model, ours.model), "the model module"],
    [differs(journal.invariants, ours.invariants), "the module of invariants"],
    [journal.firstSeed !== ours.firstSeed, `the first seed (${journal.firstSeed} and ${ours.firstSeed})`],
    [journal.program === ours.program && journal.plan.longFaults !== plan.longFaults, "--no-long-faults"],
    [journal.plan.budget !== plan.budget, "--budget"],
    [journal.plan.mostEvents !== plan.mostEvents, "--run-events"],
    [differs(journal.plan.measure, plan.measure), "the measured metrics"],
    [differs(journal.plan.capacity, plan.capacity), "experiment.capacity"],
    [journal.plan.pools !== plan.pools, "experiment.percentiles"],
    [journal.steering !== ours.steering, ours.steering?.startsWith(MATRIX) === true ?
      `the experiment's cells${plan.ranks ? " or objective" : ""}` : "the search strategy"],
    [differs(sharing(journal), sharing(ours)), "--shard, --runs or --keep-going"],
  ];
  return rows.filter(([isDifferent]) => isDifferent).map(([, words]) => words);
}

/** A journal of an earlier version has no identity. */
const isSameModule = (a: NamedModule | undefined, b: NamedModule | undefined): boolean =>
  a?.name === b?.name && (a?.digest === b?.digest || (a?.identity !== undefined && a.identity === b?.identity));

const hasSameOtherModules = ({ otherModules = [] }: JournalHeader, ours: JournalHeader): boolean =>
  otherModules.every((module, index) => isSameModule(module, ours.otherModules?.[index]));

/** The other settings of the generator are derived, and vary between releases. */
const chosen = ({ swarm }: JournalHeader["plan"]): unknown => swarm && [swarm.defaultOptions];

/** What of a shard must be the same for it to be carried on. */
function sharing({ shard }: JournalHeader): unknown {
  return shard === undefined ? undefined : [shard.number, shard.of, shard.runs, shard.keepGoing];
}

const encoder = new TextEncoder();

export function digestOf(text: string): string {
  const digest = new Digest();
  digest.update(encoder.encode(text));
  return digest.hex();
}
