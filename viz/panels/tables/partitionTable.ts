/**
 * The table of a partitioned log: a row for each partition with its replicas and offsets, and below it the consumer
 * groups' assignments. Every cell has a main value and a smaller second line.
 */
import { formatCount } from "../../../sim/text/units.ts";
import { h } from "../../dom.ts";
import type { GroupRow, PartitionOverview, PartitionRow, ReplicaCell } from "../../drawing/partitions.ts";
import type { StateView } from "../../view.ts";
import type { StateTable } from "../stateTable.ts";
import { tableElements } from "./displayTables.ts";

const NOTE = "Replicas show their log end offset, and groups their committed offset.";

const cell = (main: string, rest: string, style = ""): HTMLElement =>
  h("td", { class: style, title: `${main} ${rest}` }, main, h("span", { class: "cell-rest" }, rest || "\u00a0"));

export class PartitionTable implements StateTable {
  readonly element = h("div", { class: "record-table partition-table" });
  readonly #scroll = h("div", { class: "table-scroll", tabindex: 0, role: "group", "aria-label": "Partitions" });
  readonly #view: StateView;
  #rendered = "";

  constructor(view: StateView) {
    this.#view = view;
    this.element.append(this.#scroll, h("div", { class: "log-foot" }, h("p", { class: "table-note" }, NOTE)));
  }

  resize(): void {}

  update(): void {
    const { run, session, shown } = this.#view;
    const overview = shown?.partitions;
    if (overview === undefined) return;

    const isDown = run.nodes.map((_, node) => (run.roleAt(node, session.event)?.status ?? "down") === "down");
    const contents = JSON.stringify([overview, isDown, shown?.tables]);
    if (contents === this.#rendered) return;
    this.#rendered = contents;

    if (overview.partitions.length === 0) {
      this.#scroll.replaceChildren(h("p", { class: "table-note" }, "No partitions yet."));
    } else {
      this.#scroll.replaceChildren(
        this.#table(overview, isDown),
        ...tableElements(shown?.tables ?? []),
        ...overview.groups.map(groupLines),
      );
    }
  }

  #table({ partitions, groups }: PartitionOverview, isDown: readonly boolean[]): HTMLElement {
    const { nodes } = this.#view.run;
    const brokers = [...nodes.keys()].filter((node) => partitions.some(({ replicas }) => replicas[node]));
    const heads = [
      "partition",
      ...brokers.map((node) => nodes[node]),
      "high watermark",
      ...groups.map(({ name }) => name),
    ];

    const rows = partitions.map((row) =>
      h(
        "tr",
        {},
        h(
          "th",
          { scope: "row", title: row.name },
          row.name,
          h("span", { class: "cell-rest" }, `leader epoch ${row.epoch}`),
        ),
        ...brokers.map((node) => replicaCell(row.replicas[node], isDown[node] === true)),
        watermarkCell(row),
        ...row.consumers.map((consumer) => consumerCell(consumer, row)),
      ),
    );

    const head = h(
      "tr",
      {},
      ...heads.map((name) => h("th", { scope: "col", class: name?.includes(" ") ? undefined : "is-name" }, name)),
    );
    return h("table", {}, h("thead", {}, head), h("tbody", {}, ...rows));
  }
}

/**
 * A replica's log end offset and status. The ISR is Kafka's set of in-sync replicas. A "deposed" replica has been
 * replaced as leader, but still considers itself the leader.
 */
function replicaCell(replica: ReplicaCell | undefined, isDown: boolean): HTMLElement {
  if (replica === undefined) return cell("–", "", "is-missing");
  const { status, end } = replica;
  if (end === undefined) return cell("–", `${status}, restarting`, "is-down");
  if (isDown) {
    const isOutOfUse = status === "deposed" || status === "out of sync";
    return cell(formatCount(end), isOutOfUse ? "down" : `${status}, down`, "is-down");
  }

  const followerStyle = status === "in ISR" ? "" : "is-behind";
  return cell(formatCount(end), status, status === "leader" ? "is-leader" : followerStyle);
}

/** The high watermark, and the last stable offset if that differs. */
function watermarkCell({ highWatermark, lastStable = highWatermark }: PartitionRow): HTMLElement {
  if (highWatermark === undefined) return cell("–", "no leader", "is-down");
  return cell(
    formatCount(highWatermark),
    lastStable === highWatermark ? "" : `stable to ${formatCount(lastStable ?? 0)}`,
  );
}

function consumerCell({ committed, owner }: PartitionRow["consumers"][number], row: PartitionRow): HTMLElement {
  if (committed === undefined && owner === undefined) return cell("–", "", "is-missing");
  const lag =
    row.highWatermark === undefined ? "" : ` (lag ${formatCount(Math.max(0, row.highWatermark - (committed ?? 0)))})`;
  return cell(`${committed === undefined ? "none" : formatCount(committed)}${lag}`, owner ?? "unassigned");
}

function groupLines({ name, generation, isRebalancing, members }: GroupRow): HTMLElement {
  let status = members.length === 0 ? "empty" : "stable";
  if (isRebalancing) status = "rebalancing";

  const items = members.map(({ client, assignment }) =>
    h("li", {}, h("b", {}, client), ` ${assignment.join(", ") || "no partitions"}`),
  );
  return h(
    "section",
    { class: "group-assignment" },
    h("h3", {}, `${name}: generation ${generation}, ${status}`),
    h("ul", {}, ...items),
  );
}
