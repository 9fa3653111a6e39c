/** A node's labels in the cluster's picture: its name, its role and term, and the length of its log. */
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
/** A name in a disc is no smaller. */
const LEAST_SIZE = 11;
const LONGEST_NAME = 128;
/** A role of more letters does without its term where there is little room. */
const LONG_ROLE = 9;

/** `preCandidate` as `pre-candidate`. */
export function roleWords(role: string): string {
  return role.replace(/([a-z])([A-Z])/g, "$1-$2").toLowerCase();
}

/** The role in as many words as there may be room for, the longest first. */
export function roleTexts(span: Span | undefined): string[] {
  if (span?.status !== "up") return [statusWords(span)];
  const role = roleWords(span.roleName ?? span.role);
  // Instances of a part have unrelated terms, so their names say more.
  const instance = role === "leader" && /-\d+$/.test(span.part ?? "") ? span.part : undefined;
  const { term, termName = "term" } = span;
  const withTerm = [`${role} · ${termName} ${term}`, `${role} ${termName.charAt(0)}${term}`, role];
  const usual = term < 0 || role === "" ? [role] : withTerm;
  const texts = instance === undefined ? usual : [`leader of ${instance}`, instance, role];
  return span.version === undefined ? texts : texts.map((text) => `${text}${text === "" ? "" : " · "}v${span.version}`);
}

/** `n1 is down`, `n2 has left`. */
export function statusSentence(name: string, span: Span | undefined): string {
  const status = statusWords(span);
  return `${name} ${status === span?.away ? "has" : "is"} ${status}`;
}

/** Beside a node's name on its lane, where there is room for some eight letters. */
export function laneWords(span: Span | undefined, name = ""): string {
  if (span?.away === "not joined") return "not joined";
  const words = roleTexts(span)[2] ?? roleTexts(span)[0] ?? "";
  return repeatsName(words, name) ? "" : words;
}

/** `broker` says nothing beside `broker-1`. */
const repeatsName = (role: string, name: string): boolean => name.replace(/[-_]?\d+$/, "") === role;

/** `12 / 14`: committed, and in the log; where a node shows both. */
export function progressText(fields: readonly FieldShown[] | undefined): string {
  const commit = fields?.find((field) => field.name === "commitIndex")?.value;
  const log = fields?.find((field) => field.summary?.type === "log")?.summary;
  if (log?.type !== "log") return "";
  return typeof commit === "number" ? `${commit} / ${log.length}` : `${log.length}`;
}

/** A text that keeps its beginning and its end, where names tell themselves apart. */
export function shortened(text: string, room: number, size: number, weight = 400): string {
  if (textWidth(text, size, weight) <= room) return text;
  for (let keep = text.length - 2; keep > 2; keep -= 1) {
    const end = Math.floor(keep / 2);
    const short = `${text.slice(0, keep - end)}…${text.slice(text.length - end)}`;
    if (textWidth(short, size, weight) <= room) return short;
  }
  return text.slice(0, 1);
}

interface Words extends Omit<Said, "height"> {
  /** Which of the texts for a role is the longest that is used; -1: none is. */
  readonly roleFrom: number;
  readonly hasProgress: boolean;
  /** Long names are left to the discs, in short. */
  readonly hasName: boolean;
  readonly figure: "full" | "short" | "none";
}

type Rooms = Figures["rooms"];

/** What each of the cells may hold, the richest first; in this order the arrangement is asked for room. */
export class NodeWords {
  /** Names that are too long for the discs stand below them. */
  readonly areNamesBelow: boolean;
  readonly inDiscs: readonly string[];
  readonly #name: { readonly width: number; readonly height: number };
  /** Discs that are smaller have no room for a name. */
  readonly #leastRadius: number;
  readonly #widths: {
    readonly full: number;
    readonly short: number;
    /** The width of a short role, whatever the names. */ readonly role: number;
  };
  readonly #has: { readonly role: boolean; readonly log: boolean; readonly figure: boolean };
  #rooms: readonly Words[] = [];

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
    const spans = lasting(run).map(({ node, from, until }) => run.roleAt(node, Math.floor((from + until) / 2)));
    const room = (text: (span: Span) => string, least = this.#name.width): number =>
      Math.max(
        least,
        ...[...new Set(spans.map((span) => text(span as Span)))].map((words) => textWidth(words, ROLE_SIZE, 600)),
      );
    const inShort = (span: Span): string =>
      roleTexts(span)[span.role.length > LONG_ROLE ? 2 : 1] ?? roleTexts(span)[0] ?? "";
    this.#widths = {
      full: room((span) => (roleType(span.role) === "candidate" ? inShort(span) : (roleTexts(span)[0] ?? ""))),
      short: room(inShort),
      role: room(inShort, 0),
    };
    const { drawn } = run.story.header;
    this.#has = {
      role: spans.some((span) => span?.role !== "" || span.away !== undefined || span.version !== undefined),
      log: drawn === undefined && run.story.fields.some(({ shape }) => shape === "log"),
      figure: drawn !== undefined,
    };
  }

  /** For figures that take so much room. */
  offersFor(figures: Rooms): Said[] {
    const { role, log, figure } = this.#has;
    const { full, short } = this.#widths;
    const { width } = this.#name;
    const words = (at: Omit<Words, "hasProgress" | "hasName" | "figure"> & Partial<Words>): Words => ({
      hasProgress: false,
      hasName: this.areNamesBelow,
      figure: "none",
      ...at,
    });
    const [withRole, briefly] = role
      ? [
          { width: full, roleFrom: 0 },
          { width: short, roleFrom: 1 },
        ]
      : [
          { width, roleFrom: -1 },
          { width, roleFrom: -1 },
        ];
    this.#rooms = [
      ...(log ? [words({ ...withRole, hasProgress: true, leastRadius: 22 })] : []),
      ...(figure
        ? [
            words({ ...withRole, figure: "full", leastRadius: 18 }),
            words({ ...withRole, figure: "short", leastRadius: 16 }),
            words({ ...briefly, figure: "short", leastRadius: 12 }),
          ]
        : []),
      ...(role ? [words({ ...withRole, leastRadius: 19 }), words({ ...briefly, leastRadius: 12 })] : []),
      ...(this.areNamesBelow && role
        ? [words({ width: this.#widths.role, roleFrom: 1, hasName: false, leastRadius: 12 })]
        : []),
      ...(this.areNamesBelow ? [words({ width, roleFrom: -1, leastRadius: 11 })] : []),
    ];
    const said = this.#rooms.map((room): Said => {
      const lines =
        (room.hasName ? this.#name.height : 0) + (room.roleFrom >= 0 ? LINE : 0) + (room.hasProgress ? LINE : 0);
      const { width: wide, height } = room.figure === "none" ? { width: 0, height: 0 } : figures[room.figure];
      return {
        width: Math.max(room.width, wide),
        height: lines + (height > 0 ? height + 3 : 0),
        leastRadius: room.leastRadius,
      };
    });
    return [...said, { width: 0, height: 0, leastRadius: this.#leastRadius }];
  }

  /** Whether roles, or names, are left out for want of room, so that they are to be counted. */
  hidesRoles(said: number): boolean {
    return said < 0 || (this.#has.role && (this.#rooms[said]?.roleFrom ?? -1) < 0);
  }

  /** Whether names are left out, or shortened to initials. */
  hidesNames(said: number): boolean {
    return said < 0 || (this.areNamesBelow && this.#rooms[said]?.hasName !== true);
  }

  /** Whether it leaves out what the nodes hold. */
  hidesFigures(said: number): boolean {
    return this.#has.figure && (this.#rooms[said]?.figure ?? "none") === "none";
  }

  /** Whether the picture says all there is to say about a node. */
  isAllSaid(said: number): boolean {
    return said === 0;
  }

  /** The lines below a node, for what the arrangement found room for. */
  linesOf(
    said: number,
    name: string,
    span: Span | undefined,
    fields: readonly FieldShown[] | undefined,
  ): { name: string; role: string; progress: string; figure: Words["figure"] } {
    const room = this.#rooms[said];
    if (room === undefined) return { name: "", role: "", progress: "", figure: "none" };
    const texts = roleTexts(span);
    const fitting = texts
      .slice(Math.min(room.roleFrom, texts.length - 1))
      .find((text) => textWidth(text, ROLE_SIZE, 600) <= room.width + 3);
    return {
      name: room.hasName ? shortened(name, room.width, NAME_SIZE, 650) : "",
      role:
        room.roleFrom < 0 || ((room.hasName || !this.areNamesBelow) && repeatsName(fitting ?? "", name))
          ? ""
          : (fitting ?? ""),
      progress: room.hasProgress && span?.status !== "down" ? progressText(fields) : "",
      figure: span?.status === "down" ? "none" : room.figure,
    };
  }

  /** The font size of the name in a disc, in pixels. It is 0 if there is no room for the name. */
  nameSize(radius: number): number {
    if (radius < this.#leastRadius) return 0;
    return Math.min(NAME_SIZE, Math.floor((LEAST_SIZE * radius) / this.#leastRadius));
  }
}

/** Spans that are seen long enough to be given room; a candidate's mostly are not. */
function lasting(run: Run): Span[] {
  const all = [...run.story.spans, ...run.story.partSpans].flat();
  const long = all.filter(({ from, until }) => until - from > run.count / 50);
  return long.length > 0 ? long : all;
}
