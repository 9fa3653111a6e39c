/**
 * Draws the faults in progress, in the replay and in the live cluster. `placedFaults` finds the endpoints (nodes and
 * clients, by number) and the links that each fault affects. A fault then appears as a shape on its links, as a badge
 * on its endpoints, and as a short label (its `words`).
 */
import { BADGES, faultLook, type FaultLook, type LinkShape } from "../../sim/explain/figure/fault-look.ts";
import {
  along,
  circle,
  cross,
  polyline,
  rectangleAt,
  xy,
  type LabelSpace,
  type Spot,
} from "../../sim/explain/figure/shapes.ts";
import type { FaultData } from "../../sim/record/faults.ts";
import { s } from "../dom.ts";
import type { Scene } from "./ground.ts";
import { labelNear } from "./labels.ts";

/** More links than this cannot be distinguished, so their nodes get a badge instead. */
const MOST_LINKS = 15;
/** In a cluster of more nodes, a fault's label appears only beside its first node. */
const MOST_LABELLED = 10;
const BADGE_RADIUS = 10;

export interface ActiveFault {
  readonly kind: string;
  readonly data?: FaultData;
  /** The labels of its nodes name the fault already, so it needs no label itself. */
  readonly isNamed?: boolean;
}

export interface PlacedFault extends FaultLook {
  readonly kind: string;
  /** Endpoints. */
  readonly targets: readonly number[];
  readonly links: readonly (readonly [number, number])[];
}

/** Finds the endpoints and links that each active fault affects. */
export function placedFaults({ faults, header: { nodes, clients }, points, isCut }: Scene): PlacedFault[] {
  const endpoints = [...nodes, ...clients];
  const endpointNumbers = (names: readonly string[] = []): number[] =>
    names.map((name) => endpoints.indexOf(name)).filter((at) => points[at] !== undefined);

  return faults.flatMap(({ kind, data = {}, isNamed }): PlacedFault[] => {
    const look = faultLook(kind, data, nodes);
    // The fault affects the links between its first two groups or, without groups, between its nodes and all nodes.
    const [firstSide = [], secondSide = []] = (data.groups ?? [data.nodes, nodes]).map(endpointNumbers);
    // If both sides have nodes, the links to clients are left out.
    const hasNodes = [firstSide, secondSide].every((side) => side.some((at) => at < nodes.length));
    const affectsLinks = look.link || kind === "block";
    const pairs = affectsLinks ? firstSide.flatMap((a) => secondSide.map((b) => [a, b] as const)) : [];
    const distinctLinks = pairs.filter(([a, b]) => {
      if (a === b) return false;
      const involvesClient = Math.max(a, b) >= nodes.length;
      if (hasNodes && involvesClient) return false;
      const isListedInReverse = a > b && firstSide.includes(b) && secondSide.includes(a);
      return !isListedInReverse;
    });
    const links = distinctLinks.length > MOST_LINKS ? [] : distinctLinks;
    const placed = { ...look, ...(isNamed && { words: "" }), kind, links, targets: endpointNumbers(look.at) };

    // A link that is blocked in both directions has two faults. Only the one from the lower endpoint is drawn.
    const [from, to] = links[0] ?? [0, 0];
    const isCutBothWays = kind === "block" && links.length === 1 && isCut?.(to, from);
    if (isCutBothWays) return from < to ? [{ ...placed, words: "link cut" }] : [];

    // A link fault with no link to draw, as when there are too many, marks its endpoints instead.
    const needsBadge = look.link && links.length === 0;
    return [needsBadge ? { ...placed, badge: "other" } : placed];
  });
}

/**
 * The shape that interrupts a faulty link. `at(ahead, aside)` is the point so many pixels along and across the link,
 * from the shape's centre. The link's line stops `half` pixels before that centre, on each side.
 */
const SHAPES: Record<LinkShape, { half: number; path(at: (ahead: number, aside?: number) => Spot): string }> = {
  loss: { half: 9, path: (at) => cross(at(0), 4) },
  delay: {
    half: 16,
    path: (at) =>
      polyline(...Array.from({ length: 33 }, (_, step) => at(step - 16, 6 * Math.sin((step * 6 * Math.PI) / 32)))),
  },
  hold: { half: 10, path: (at) => `${circle(at(0), 9)}M${xy(at(0))}${BADGES.pause}` },
  duplicate: { half: 10, path: (at) => circle(at(-3), 5) + circle(at(3), 5) },
  corrupt: { half: 11, path: (at) => `M${xy(at(0))}m0-10l10 10l-10 10l-10-10zm0 10${BADGES.other}` },
};

/** A line for each link of the fault, interrupted by the fault's shape where `space` has room for it. */
export function faultyLinks({ link, links }: PlacedFault, { points, radius }: Scene, space: LabelSpace): SVGElement[] {
  return (link === undefined ? [] : links).map(([a, b]) => {
    const from = along(points[a]!, points[b]!, 0, radius + 3);
    const to = along(points[a]!, points[b]!, 1, -radius - 3);
    const { half, path } = SHAPES[link!];
    // The shape goes at the first of these positions along the link that has 20 by 20 free pixels.
    const candidates = [0.5, 0.35, 0.65, 0.25].map((share) => along(from, to, share));
    const middle = space.take(candidates, 20, 20) ?? along(from, to, 0.5);
    const at = (ahead: number, aside = 0): Spot => along(middle, to, 0, ahead, aside);

    space.lines.push([from, to]);
    return s("path", {
      class: `link has-fault is-${link}`,
      d: polyline(from, at(-half)) + path(at) + polyline(at(half), to),
    });
  });
}

export function badgeOf(
  { badge = "other", isStopped }: Pick<FaultLook, "badge" | "isStopped">,
  at: Spot,
  scale = 1,
): SVGElement {
  const attributes = {
    class: `fault-badge is-${badge}${isStopped ? " is-stopped" : ""}`,
    transform: `translate(${xy(at)}) scale(${scale})`,
  };
  return s("g", attributes, s("circle", { r: BADGE_RADIUS }), s("path", { d: `M0 0${BADGES[badge]}` }));
}

/** A node's badges go around its rim. */
export function faultBadges(
  faults: readonly PlacedFault[],
  { points, radius }: Scene,
  space: LabelSpace,
): SVGElement[] {
  const counts = new Map<number, number>();
  const scale = Math.min(1, radius / 17);
  return faults
    .filter(({ badge }) => badge)
    .flatMap((fault) =>
      fault.targets.map((node) => {
        const nth = counts.get(node) ?? 0;
        const { x, y } = points[node]!;
        // Four slots around the rim. The first two face the nearer edge of the drawing.
        const side = x < space.bounds.right / 2 - 1 ? -1 : 1;
        const angle = [-0.5, 0.5, Math.PI - 0.5, Math.PI + 0.5][nth % 4]!;
        const at = { x: x + side * (radius + 5) * Math.cos(angle), y: y + (radius + 5) * Math.sin(angle) };

        counts.set(node, nth + 1);
        space.taken.push(rectangleAt(at, 2 * BADGE_RADIUS * scale));
        return badgeOf(fault, at, scale);
      }),
    );
}

/** The fault's label: on its link if it has exactly one, and otherwise beside its targets. */
export function faultWords(
  { words, targets, links, badge, kind }: PlacedFault,
  { points, header }: Scene,
  space: LabelSpace,
): SVGElement[] {
  if (words === "") return [];
  if (links.length === 1) {
    return labelNear(words, along(points[links[0]![0]]!, points[links[0]![1]]!, 0.5), space, "is-fault");
  }

  const isOnEach = header.nodes.length <= MOST_LABELLED && (badge !== undefined || kind === "isolate");
  const otherPoints = points.filter((_, at) => !targets.includes(at));
  return targets
    .slice(0, isOnEach ? undefined : 1)
    .flatMap((node) => labelNear(words, points[node]!, space, "is-fault", otherPoints));
}
