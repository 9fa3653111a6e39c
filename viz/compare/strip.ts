/**
 * The timeline lanes of one of two compared runs, with marks on the events that are missing or different in the other
 * run. An event's "likeness" says how it compares: `alone` has no match there, and `changed` has one with other fields.
 * `lead` is the longer run's session, whose time window both strips show. `partingNs` is when the runs diverge.
 */
import { h } from "../dom.ts";
import type { Session } from "../model/navigation/session.ts";
import { withAllLanes } from "../panels/plot/outline.ts";
import type { Picture } from "../panels/timeline/brush.ts";
import { Field } from "../panels/timeline/field.ts";
import { eventYOf, paintEvents } from "../panels/timeline/paintEvents.ts";
import { glyph, paintLikeness, showLikeness } from "./glyph.ts";
import type { Merged } from "./merged.ts";
import type { Side } from "./side.ts";

/** More marks than these would cover the lanes; the row below then counts them. */
const MARKS_UP_TO = 240;
/** Below the lanes: how many events are not the same, by pixel. */
const COUNTS_HEIGHT = 9;

export class Strip {
  readonly element: HTMLElement;
  readonly field: Field;
  readonly #side: Side;
  readonly #lead: Session;
  readonly #merged: Merged;
  readonly #partingNs: number;
  /** The inputs of the last paint, so that an unchanged canvas is not painted again. */
  #painted = "";

  constructor(side: Side, lead: Session, merged: Merged, partingNs: number) {
    this.#side = side;
    this.#lead = lead;
    this.#merged = merged;
    this.#partingNs = partingNs;

    // Only the lanes are wanted, so the other parts of the run's figure are emptied.
    const lanes = {
      ...withAllLanes(side.run),
      rows: [],
      outages: [],
      leaderGaps: [],
      steps: [],
      work: undefined,
      values: undefined,
    };
    this.field = new Field(
      side,
      lanes,
      `Events of run ${side.name} over time. The Events panel lists them as text.`,
      lead,
    );
    const mark = glyph();
    showLikeness(mark, side.name, "alone");
    const letter = h("span", { class: "compare-letter" }, mark, side.name);
    this.element = h("div", { class: `compare-strip of-${side.name}` }, letter, this.field.gutter, this.field.element);
  }

  resize(height: number): void {
    this.field.resize(height, COUNTS_HEIGHT);
    this.#painted = "";
  }

  update(): void {
    const paintKey = `${this.#lead.window} ${this.#side.run.pages.arrivals} ${this.#side.session.selectedNode}`;
    if (paintKey !== this.#painted) {
      const picture = this.field.paint(paintEvents);
      this.#paintFold(picture);
      this.#paintDifferences(picture);
    }
    this.#painted = paintKey;
    this.field.update();
  }

  /** Marks the divergence with a dashed line. Before it, run b is dimmed, because run a shows the same events. */
  #paintFold(picture: Picture): void {
    const { context, width, lanes } = picture;
    const x = Math.min(width, picture.x(this.#partingNs));
    if (x <= 0) return;
    if (this.#side.name === "b") {
      context.globalAlpha = 0.78;
      context.fillStyle = picture.color("--panel");
      context.fillRect(0, 0, x, lanes.height + COUNTS_HEIGHT);
      context.globalAlpha = 1;
      context.fillStyle = picture.color("--ink-3");
      context.font = picture.font(12, 500);
      context.textBaseline = "middle";
      if (x > 140) picture.text("identical to run a", Math.max(12, x - 120), lanes.height / 2, x);
    }

    if (x >= width) return;
    context.strokeStyle = picture.color("--ink-2");
    context.setLineDash([3, 3]);
    context.beginPath();
    context.moveTo(Math.round(x) - 0.5, 0);
    context.lineTo(Math.round(x) - 0.5, lanes.height + COUNTS_HEIGHT);
    context.stroke();
    context.setLineDash([]);
  }

  /** Marks each differing event in view, and draws a histogram of them below the lanes, in columns of 2 pixels. */
  #paintDifferences(picture: Picture): void {
    const { name } = this.#side;
    const { context, lanes, lastEvent, width } = picture;
    const first = Math.max(this.#merged.from, picture.firstEvent);
    const counts = new Uint32Array(Math.ceil(width / 2));
    const marks: number[] = [];
    for (let event = first; event <= lastEvent; event += 1) {
      const likeness = this.#merged.likenessOf(name, event);
      if (likeness !== "alone" && likeness !== "changed") continue;
      if (marks.length <= MARKS_UP_TO) marks.push(event);
      const column = Math.floor(picture.xOf(event) / 2);
      if (column >= 0 && column < counts.length) counts[column] = (counts[column] as number) + 1;
    }

    context.fillStyle = picture.color(`--side-${name}`);
    const until = picture.x(this.#merged.untilNs);
    // Dashes mark the time that only one run has.
    for (let x = Math.max(0, until); x < width; x += 6) context.fillRect(x, lanes.height + COUNTS_HEIGHT / 2, 3, 1);
    counts.forEach((count, column) => {
      const barHeight = Math.min(1, Math.sqrt(count / 12)) * (COUNTS_HEIGHT - 2);
      if (count > 0) {
        context.fillRect(
          column * 2,
          lanes.height + COUNTS_HEIGHT - Math.max(2, barHeight),
          1.6,
          Math.max(2, barHeight),
        );
      }
    });

    // If there are too many marks, only the event at the divergence keeps its own.
    const shown = marks.length > MARKS_UP_TO ? marks.slice(0, 1).filter((event) => event === this.#merged.from) : marks;
    for (const event of shown) {
      const y = eventYOf(picture, event);
      if (y !== undefined) {
        paintLikeness(context, name, this.#merged.likenessOf(name, event), {
          x: picture.xOf(event),
          y,
          radius: event === this.#merged.from ? 7 : 4,
        });
      }
    }
  }
}
