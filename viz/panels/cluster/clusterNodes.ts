/**
 * The nodes in the cluster's picture: labelled discs if there is room for names, and otherwise small marks with a
 * count. For each frame, call `look`, then lay out the cluster, and then call `draw`. In `Places`, `of` has each
 * endpoint's position. A "figure" is the few lines below a disc that show the node's data.
 */
import { increment } from "../../../sim/data/maps.ts";
import { s, setText } from "../../dom.ts";
import { textLine } from "../../drawing/figure.ts";
import { Figures } from "../../drawing/figures.ts";
import type { Point } from "../../model/layout/cluster.ts";
import { isViolatedAt } from "../../model/narrative/evidence.ts";
import { statusWords, type Span } from "../../model/narrative/story.ts";
import type { View } from "../../view.ts";
import type { Places } from "../cluster.ts";
import { Callout } from "./clusterCallout.ts";
import { Crowd } from "./clusterCrowd.ts";
import { inWords, NodeMark } from "../../cluster/node.ts";
import { shortNames } from "../../cluster/names.ts";
import { NodeWords, roleTexts, roleWords } from "./clusterWords.ts";
import { dodge } from "../../cluster/dodge.ts";
import { rectangleAt, type LabelSpace, type Rectangle } from "../../../sim/explain/figure/shapes.ts";

/** The distance in pixels within which the pointer hovers over a mark. */
const REACH = 7;

/** How a node's copy of the drawn key compares with the other nodes' copies. */
const copyWords = { newest: "latest", older: "stale", same: "most common", other: "different" } as const;

export class ClusterNodes {
  readonly element = s("g", { class: "nodes" });
  /** The tooltip, which is drawn above everything else. */
  readonly callout = new Callout();
  readonly counts = s("text", { class: "cluster-counts", x: 10, y: 15 });
  readonly figures: Figures;
  readonly words: NodeWords;
  readonly #view: View;
  readonly #crowd = new Crowd((node) => this.#select(node));
  #marks: readonly NodeMark[] = [];
  #hovered: number | undefined;
  #places: Places | undefined;
  /** The index of the set of labels in use, or -1 while the nodes are small marks (the "crowd"). */
  #labelSet = -1;
  #clearedFor = "";

  constructor(view: View) {
    this.#view = view;
    this.words = new NodeWords(view.run);
    this.figures = new Figures(view.run);
  }

  /** Updates the nodes' figures. It must be called before the layout measures them. */
  look(): void {
    const { shown, session } = this.#view;
    this.figures.update(shown?.drawing, session.timeNs);
  }

  /** `labelSet` is the index of the set of labels that fits, or -1 if not even the names do. */
  draw(places: Places, labelSet: number): void {
    this.#places = places;
    this.#labelSet = labelSet;

    const { run, session } = this.#view;
    if (labelSet < 0) this.#drawCrowd(places);
    else {
      const waiting = run.waitingAt(session.event);
      if (this.#marks.length === 0) {
        this.#marks = run.nodes.map(
          (name, node) => new NodeMark(name, this.words.inDiscs[node]!, () => this.#select(node)),
        );
      }
      if (this.element.firstChild !== this.#marks[0]?.group) {
        this.element.replaceChildren(...this.#marks.map(({ group }) => group));
      }
      this.#marks.forEach((_, node) => this.#drawNode(node, places, waiting[node] ?? 0));
    }

    setText(this.counts, this.words.hidesRoles(labelSet) ? this.#countsText() : "");
    this.#drawCallout();
  }

  /**
   * Moves the labels off what `space` has, and off the votes, which it adds to `space`. A role that has no free place
   * is hidden, because the disc shows it too. Names and data stay.
   */
  clearLabels(space: LabelSpace): void {
    if (this.#labelSet < 0) return;
    space.taken.push(...this.#marks.flatMap(({ voteBoxes }) => voteBoxes));
    const outlines = this.#marks.map(({ outline }) => outline);
    const key = JSON.stringify([outlines, space]);
    if (key === this.#clearedFor) return;
    this.#clearedFor = key;

    const hasData = this.words.areNamesBelow || this.#view.shown?.drawing?.key !== undefined;
    dodge(outlines, space).forEach((offset, node) => {
      this.#marks[node]!.moveLabels(offset ?? (hasData ? { x: 0, y: 0 } : undefined));
    });
  }

  footprints({ of, nodeRadius }: Places): Rectangle[][] {
    return this.#view.run.nodes.map((_, node) =>
      this.#labelSet < 0 ? [rectangleAt(of[node]!, 2 * nodeRadius)] : this.#marks[node]!.footprint,
    );
  }

  /** Shows the details of the node under the pointer. */
  point(at: Point | undefined): void {
    const { of = [], nodeRadius = 0 } = this.#places ?? {};
    let nearest: number | undefined;
    let least = nodeRadius + REACH;
    for (let node = 0; at !== undefined && node < this.#view.run.nodes.length; node += 1) {
      const { x, y } = of[node] as Point;
      const distance = Math.hypot(x - at.x, y - at.y);
      if (distance < least) {
        nearest = node;
        least = distance;
      }
    }

    if (nearest === this.#hovered) return;
    this.#hovered = nearest;
    this.#drawCallout();
  }

  /** Selects the mark under the pointer. Marks have no individual click handlers. */
  click(): void {
    if (this.#labelSet < 0 && this.#hovered !== undefined) this.#select(this.#hovered);
  }

  spanOf(node: number): Span | undefined {
    const { run, session } = this.#view;
    return run.roleAt(node, session.event);
  }

  inWords(): string {
    const { nodes } = this.#view.run;
    return this.#labelSet < 0
      ? this.#countsText()
      : nodes.map((name, node) => inWords(name, this.spanOf(node))).join(", ");
  }

  #select(node: number): void {
    const { session } = this.#view;
    session.select(session.selectedNode === node ? undefined : node);
  }

  /** The faults to list beside a node. Partitions already show in the links, and crashes and pauses in the disc. */
  #faultsOf(node: number): string {
    const { run, session } = this.#view;
    if (this.spanOf(node)?.status !== "up") return "";
    return (
      run
        .faultsAt(session.event)
        // `did`: the fault took effect. `cuts` are the links that it cuts.
        .filter(({ cuts, did, nodes }) => did && cuts.length === 0 && nodes.includes(node))
        .map(({ name }) => name)
        .join(", ")
    );
  }

  /** Whether it follows a leader of its own term. Its disc then has that leader's colour, so it needs no role label. */
  #followsLeader(span: Span | undefined): boolean {
    if (span?.status !== "up" || span.role !== "follower" || span.version !== undefined) return false;
    return this.#view.run.nodes.some((_, node) => {
      const { status, role, term, part } = this.spanOf(node) ?? {};
      return status === "up" && role === "leader" && term === span.term && part === span.part;
    });
  }

  #drawNode(node: number, { of, nodeRadius: radius, isAbove, shifts }: Places, waiting: number): void {
    const { run, session, shown } = this.#view;
    const span = this.spanOf(node);
    const name = shortNames(run.nodes)[node] ?? "";
    const { figure, ...words } = this.words.linesOf(this.#labelSet, name, span, shown?.nodes[node]);
    this.#marks[node]?.draw({
      ...words,
      ...(this.#followsLeader(span) && { role: "" }),
      votes: span?.status === "down" ? [] : (shown?.votes?.[node]?.granted ?? []),
      place: of[node] as Point,
      shift: shifts?.[node] ?? 0,
      isAbove: isAbove?.[node] === true,
      radius,
      span,
      nameSize: this.words.nameSize(radius),
      figure: figure === "none" ? [] : this.figures.linesOf(node, figure === "short"),
      waiting,
      faults: this.#faultsOf(node),
      isSelected: session.selectedNode === node,
      isCurrent: !this.#view.isCalm && run.nodeOf(session.event) === node,
      isViolated: isViolatedAt(run.story, session.event, run.nodes[node]),
    });
  }

  #drawCrowd({ of, nodeRadius }: Places): void {
    const { run, session, shown } = this.#view;
    if (this.element.firstChild !== this.#crowd.element) this.element.replaceChildren(this.#crowd.element);
    const looks = run.nodes.map((_, node) => {
      const span = this.spanOf(node);
      return {
        status: span?.status ?? "down",
        role: span?.role ?? "",
        term: span?.term ?? -1,
        copy: shown?.drawing?.nodes[node]?.copy?.state,
        isStruck: this.#faultsOf(node) !== "",
      };
    });
    this.#crowd.draw(of, nodeRadius, looks, session.selectedNode, run.nodeOf(session.event));
  }

  /** Counts the roles, as in `1 leader · 98 follower`, and the versions of the drawn key. */
  #countsText(): string {
    const { run, shown } = this.#view;
    const roles = run.nodes.map((_, node) => {
      const span = this.spanOf(node);
      if (span?.status !== "up") return statusWords(span);
      return roleWords(span.roleName ?? span.role) || "up";
    });
    const copies = (shown?.drawing?.nodes ?? []).flatMap(({ copy }) => {
      if (copy === undefined || copy.state === "foreign") return [];
      return [copy.state === "none" ? "missing" : copyWords[copy.state]];
    });
    const copyCounts = copies.length === 0 ? [] : [`${shown?.drawing?.key ?? ""}: ${countsOf(copies)}`];

    // Omit "all up" if there are copies to count.
    const omitsRoles = copyCounts.length > 0 && roles.every((role) => role === "up");
    return (omitsRoles ? copyCounts : [countsOf(roles), ...copyCounts]).join("  –  ");
  }

  /** The tooltip of the hovered node, or of the selected one while names are hidden. */
  #drawCallout(): void {
    const { run, session, shown } = this.#view;
    const isFullyLabelled = this.words.isAllSaid(this.#labelSet);
    const node = this.#hovered ?? (this.words.hidesNames(this.#labelSet) ? session.selectedNode : undefined);
    if (node === undefined || isFullyLabelled || this.#places === undefined) return this.callout.hide();

    const span = this.spanOf(node);
    const status = span?.status ?? "down";
    const role = roleTexts(span)[0] ?? "";
    const figureLines = shown?.drawing === undefined || status === "down" ? [] : this.figures.linesOf(node, false);
    // A selected node's tooltip stays open, so it is kept small. The inspector shows the rest.
    const isBrief = this.#hovered === undefined && this.#labelSet >= 0;
    const roleLines = isBrief || role === "" ? [] : [textLine(role)];
    const rest = isBrief ? [] : [...roleLines, ...figureLines];
    this.callout.show(
      [textLine(run.nodes[node] ?? "", "callout-name"), ...rest],
      this.#places.of[node] as Point,
      this.#places,
      span?.term ?? -1,
    );
  }
}

/** Counts each distinct word, the rarest first. */
function countsOf(words: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const word of words) increment(counts, word);
  return [...counts]
    .sort((a, b) => a[1] - b[1])
    .map(([word, count]) => `${count.toLocaleString("en")} ${word}`)
    .join(" · ");
}
