/**
 * A node's labels in the cluster's picture: its name, its role and term, and the length of its log. How many fit
 * depends on the space, so `NodeWords` offers the layout several sets of labels, from the richest to none. The
 * layout returns the index of the first that fits (`setIndex`), or -1 if none does.
 *
 * A `Span` is a period in which a node has one status and role. A figure is a small drawing of a node's data, and
 * `Said` is the space that a set of labels needs.
 */
import type { Figures } from "../../drawing/figures.ts";
import type { Said } from "../../model/layout/arrange.ts";
import { discNames, shortNames } from "../../cluster/names.ts";
import type { Run } from "../../model/run.ts";
import { statusWords, type Span } from "../../model/narrative/story.ts";
import type { FieldShown } from "../../model/wire.ts";
import { textWidth } from "../../theme.ts";
import { roleType } from "../../../sim/explain/figure/roles.ts";

export const NAME_SIZE = 12;
export const ROLE_SIZE = 11.5;
const LINE = 14;
/** The smallest font size for a name in a disc. */
const LEAST_SIZE = 11;
const LONGEST_NAME = 128;
/** A role with more letters than this loses its term where space is short. */
const LONG_ROLE = 9;

/** `preCandidate` as `pre-candidate`. */
export function roleWords(role: string): string {
  return role.replace(/([a-z])([A-Z])/g, "$1-$2").toLowerCase();
}

/** The role's label in several lengths, the longest first: `leader · term 3`, `leader t3`, `leader`. */
export function roleTexts(span: Span | undefined): string[] {
  if (span?.status !== "up") return [statusWords(span)];
  const role = roleWords(span.roleName ?? span.role);
  // A part is a protocol that is embedded in another. If it has numbered instances, their terms are unrelated, so a
  // leader's label names the instance instead.
  const instance = role === "leader" && /-\d+$/.test(span.part ?? "") ? span.part : undefined;
  const { term, termName = "term" } = span;
  const withTerm = [`${role} · ${termName} ${term}`, `${role} ${termName.charAt(0)}${term}`, role];
  const usual = term < 0 || role === "" ? [role] : withTerm;
  const texts = instance === undefined ? usual : [`leader of ${instance}`, instance, role];
  if (span.version === undefined) return texts;
  return texts.map((text) => (text === "" ? `v${span.version}` : `${text} · v${span.version}`));
}

/** `n1 is down`, `n2 has left`. */
export function statusSentence(name: string, span: Span | undefined): string {
  const status = statusWords(span);
  return `${name} ${status === span?.away ? "has" : "is"} ${status}`;
}

/** The role beside a node's name on its lane, where there is room for about eight letters. */
export function laneWords(span: Span | undefined, name = ""): string {
  if (span?.away === "not joined") return "not joined";
  const words = roleTexts(span)[2] ?? roleTexts(span)[0] ?? "";
  return repeatsName(words, name) ? "" : words;
}

/** `broker` says nothing beside `broker-1`. */
const repeatsName = (role: string, name: string): boolean => name.replace(/[-_]?\d+$/, "") === role;

/** `12 / 14`: the commit index and the log's length. Only the length if the node shows no commit index. */
export function progressText(fields: readonly FieldShown[] | undefined): string {
  const commit = fields?.find((field) => field.name === "commitIndex")?.value;
  const log = fields?.find((field) => field.summary?.type === "log")?.summary;
  if (log?.type !== "log") return "";
  return typeof commit === "number" ? `${commit} / ${log.length}` : `${log.length}`;
}

/** Shortens a text in the middle to fit `room` pixels, because names differ most at their ends. */
export function shortened(text: string, room: number, size: number, weight = 400): string {
  if (textWidth(text, size, weight) <= room) return text;
  for (let keep = text.length - 2; keep > 2; keep -= 1) {
    const end = Math.floor(keep / 2);
    const short = `${text.slice(0, keep - end)}…${text.slice(text.length - end)}`;
    if (textWidth(short, size, weight) <= room) return short;
  }
  return text.slice(0, 1);
}

interface LabelSet extends Omit<Said, "height"> {
  /** The index of the first of the `roleTexts` to try: 0 for the longest, 1 to skip that, or -1 for no role. */
  readonly roleFrom: number;
  readonly hasProgress: boolean;
  /** Whether the name is below the disc. Otherwise only the short name in the disc is shown. */
  readonly hasName: boolean;
  readonly figure: "full" | "short" | "none";
}

type Rooms = Figures["rooms"];

/** The sets of labels that a run's nodes can have, and the texts for the chosen set. */
export class NodeWords {
  /** Names that are too long for the discs are shown below them. */
  readonly areNamesBelow: boolean;
  readonly inDiscs: readonly string[];
  readonly #name: { readonly width: number; readonly height: number };
  /** Smaller discs have no room for a name. */
  readonly #leastRadius: number;
  /** The widths to reserve for the role's label, in its longest and its short form. */
  readonly #widths: {
    readonly full: number;
    readonly short: number;
    /** The width of a short role, regardless of the names. */
    readonly role: number;
  };
  /** Whether any node of the run has a role, a log or a figure of its data to show. */
  readonly #has: { readonly role: boolean; readonly log: boolean; readonly figure: boolean };
  #labelSets: readonly LabelSet[] = [];

  constructor(run: Run) {
    const widest = (names: readonly string[], size: number): number =>
      Math.max(...names.map((name) => textWidth(name, size, 650)));
    const names = shortNames(run.nodes);
    const longest = widest(names, NAME_SIZE);
    this.inDiscs = discNames(run.nodes, run.story.header.clients, run.story.header.drawn);
    this.areNamesBelow = this.inDiscs.some((name, node) => name !== names[node]);
    this.#name = this.areNamesBelow
      ? { width: Math.min(longest, LONGEST_NAME), height: LINE }
      : { width: 0, height: 0 };
    this.#leastRadius = Math.max(11, widest(this.inDiscs, LEAST_SIZE) / 2 + 1);

    // The widths are those of the roles that the nodes have for long, each sampled in the middle of its span.
    const spans = longSpans(run).map(({ node, from, until }) => run.roleAt(node, Math.floor((from + until) / 2)));
    const widthFor = (text: (span: Span) => string, least = this.#name.width): number =>
      Math.max(
        least,
        ...[...new Set(spans.map((span) => text(span as Span)))].map((words) => textWidth(words, ROLE_SIZE, 600)),
      );
    const inShort = (span: Span): string => {
      const texts = roleTexts(span);
      return texts[span.role.length > LONG_ROLE ? 2 : 1] ?? texts[0] ?? "";
    };
    this.#widths = {
      full: widthFor((span) => (roleType(span.role) === "candidate" ? inShort(span) : (roleTexts(span)[0] ?? ""))),
      short: widthFor(inShort),
      role: widthFor(inShort, 0),
    };

    const { drawn } = run.story.header;
    this.#has = {
      role: spans.some((span) => span?.role !== "" || span.away !== undefined || span.version !== undefined),
      log: drawn === undefined && run.story.fields.some(({ shape }) => shape === "log"),
      figure: drawn !== undefined,
    };
  }

  /**
   * The size of each set of labels, the richest first, and last the bare disc. `figures` is the space that the nodes'
   * figures need. The methods below take an index into this list, so call this first.
   */
  offersFor(figures: Rooms): Said[] {
    const { role, log, figure } = this.#has;
    const { full, short } = this.#widths;
    const { width } = this.#name;
    const labelSet = (at: Omit<LabelSet, "hasProgress" | "hasName" | "figure"> & Partial<LabelSet>): LabelSet => ({
      hasProgress: false,
      hasName: this.areNamesBelow,
      figure: "none",
      ...at,
    });
    const withRole = role ? { width: full, roleFrom: 0 } : { width, roleFrom: -1 };
    const briefly = role ? { width: short, roleFrom: 1 } : withRole;

    const sets: LabelSet[] = [];
    if (log) sets.push(labelSet({ ...withRole, hasProgress: true, leastRadius: 22 }));
    if (figure) {
      sets.push(
        labelSet({ ...withRole, figure: "full", leastRadius: 18 }),
        labelSet({ ...withRole, figure: "short", leastRadius: 16 }),
        labelSet({ ...briefly, figure: "short", leastRadius: 12 }),
      );
    }
    if (role) sets.push(labelSet({ ...withRole, leastRadius: 19 }), labelSet({ ...briefly, leastRadius: 12 }));
    if (this.areNamesBelow) {
      if (role) sets.push(labelSet({ width: this.#widths.role, roleFrom: 1, hasName: false, leastRadius: 12 }));
      sets.push(labelSet({ width, roleFrom: -1, leastRadius: 11 }));
    }
    this.#labelSets = sets;

    const sizes = this.#labelSets.map((set): Said => {
      let textHeight = set.hasName ? this.#name.height : 0;
      if (set.roleFrom >= 0) textHeight += LINE;
      if (set.hasProgress) textHeight += LINE;
      const { width: figureWidth, height } = set.figure === "none" ? { width: 0, height: 0 } : figures[set.figure];
      return {
        width: Math.max(set.width, figureWidth),
        height: textHeight + (height > 0 ? height + 3 : 0),
        leastRadius: set.leastRadius,
      };
    });
    return [...sizes, { width: 0, height: 0, leastRadius: this.#leastRadius }];
  }

  /** Whether roles are left out for lack of space, so that the picture should count them instead. */
  hidesRoles(setIndex: number): boolean {
    if (setIndex < 0) return true;
    const roleFrom = this.#labelSets[setIndex]?.roleFrom ?? -1;
    return this.#has.role && roleFrom < 0;
  }

  /** Whether names are left out, or shortened to initials. */
  hidesNames(setIndex: number): boolean {
    return setIndex < 0 || (this.areNamesBelow && this.#labelSets[setIndex]?.hasName !== true);
  }

  /** Whether the figures of the nodes' data are left out. */
  hidesFigures(setIndex: number): boolean {
    return this.#has.figure && (this.#labelSets[setIndex]?.figure ?? "none") === "none";
  }

  /** Whether the richest set of labels is in use. */
  isAllSaid(setIndex: number): boolean {
    return setIndex === 0;
  }

  /** The lines below a node, for the chosen set of labels. */
  linesOf(
    setIndex: number,
    name: string,
    span: Span | undefined,
    fields: readonly FieldShown[] | undefined,
  ): { name: string; role: string; progress: string; figure: LabelSet["figure"] } {
    const set = this.#labelSets[setIndex];
    if (set === undefined) return { name: "", role: "", progress: "", figure: "none" };

    const texts = roleTexts(span);
    const fitting = texts
      .slice(Math.min(set.roleFrom, texts.length - 1))
      .find((text) => textWidth(text, ROLE_SIZE, 600) <= set.width + 3);
    const showsName = set.hasName || !this.areNamesBelow;
    const hidesRole = set.roleFrom < 0 || (showsName && repeatsName(fitting ?? "", name));
    return {
      name: set.hasName ? shortened(name, set.width, NAME_SIZE, 650) : "",
      role: hidesRole ? "" : (fitting ?? ""),
      progress: set.hasProgress && span?.status !== "down" ? progressText(fields) : "",
      figure: span?.status === "down" ? "none" : set.figure,
    };
  }

  /** The font size of the name in a disc, in pixels. It is 0 if there is no room for the name. */
  nameSize(radius: number): number {
    if (radius < this.#leastRadius) return 0;
    return Math.min(NAME_SIZE, Math.floor((LEAST_SIZE * radius) / this.#leastRadius));
  }
}

/**
 * The spans that cover over 2% of the run's events, and so get space for their labels. A candidate's usually do
 * not.
 */
function longSpans(run: Run): Span[] {
  const spans = [...run.story.spans, ...run.story.partSpans].flat();
  const long = spans.filter(({ from, until }) => until - from > run.count / 50);
  return long.length > 0 ? long : spans;
}
