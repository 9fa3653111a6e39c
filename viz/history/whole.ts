/**
 * The view of a checked history: the verdict, the picture, and the counterexample or witness.
 *
 * A counterexample (`refutation` or `cycle`) shows why the history violates the consistency level. A witness shows
 * that it satisfies the level: one valid order of the operations, or one for each `part`, such as a session.
 */
import { sumBy } from "../../sim/data/sum.ts";
import { h } from "../dom.ts";
import { themeButton } from "../themeButton.ts";
import type { HistoryData } from "./data.ts";
import { HistoryPicture } from "./picture.ts";
import { refutation } from "./refutation.ts";

export interface HistoryPage {
  readonly element: HTMLElement;
  /** Call this once the element is in the document. `listening` is the element that receives its keyboard shortcuts. */
  start(listening?: HTMLElement): void;
}

/** `until` signals the view's removal, if it is embedded in a larger page. */
export function historyPage(data: HistoryData, until?: AbortSignal): HistoryPage {
  const picture = new HistoryPicture(data, until);
  const element = h(
    "main",
    { class: "history-page" },
    header(data, until === undefined),
    refutation(data),
    h("section", { class: "picture" }, picture.element),
    orders(data),
    legend(data),
  );
  return { element, start: (listening = element) => picture.start(listening) };
}

function header(data: HistoryData, hasThemeButton: boolean): HTMLElement {
  return h(
    "header",
    {},
    h(
      "div",
      { class: "title" },
      h("h1", {}, h("span", { class: `chip is-${data.verdict}` }, data.verdict), ` ${data.title}`),
      hasThemeButton && themeButton(),
    ),
    h("p", { class: "facts" }, ...data.facts.map((fact) => h("span", {}, fact))),
    h("p", { class: `detail is-${data.verdict}` }, data.cycle.length > 0 ? titleOf(data.anomaly) : data.detail),
    data.leftOut !== undefined && h("p", { class: "facts" }, data.leftOut),
  );
}

/** The title of a dependency cycle, with the anomaly's name if it has one. */
function titleOf(name: string | undefined): string {
  return name === undefined
    ? "The dependencies form a cycle, so no valid order exists."
    : `${name}: the dependencies form a cycle, so no valid order exists.`;
}

/** The maximum number of operations listed in an order. */
const MAX_LISTED_OPERATIONS = 400;

/** The explanation of a witness order for each level, and whether orders are per session. The first match is used. */
const WITNESS_EXPLANATIONS: readonly (readonly [level: RegExp, isEach: boolean, about: string])[] = [
  [
    /^(read|monotonic|writes)(Your|Reads|Writes|Follow)/,
    true,
    "Each session satisfies the guarantee under this order of writes. A session that needs a different order has its own.",
  ],
  [/^(causalMemory|pram)$/, true, "Each session has its own order, in which every read returns the latest write."],
  [
    /^causalConvergence$/,
    false,
    "Each operation follows its causal past, and each read returns the latest write in that past.",
  ],
  [/^causal$/, false, "Each operation follows its causal past, and no read returns a value overwritten in that past."],
  [/^/, false, "Run one at a time in this order, the operations return the recorded results."],
];

/** The explanation for levels at which a transaction may read from before its commit. */
const COMMITS = [/^/, false, "The transactions could have committed in this order."] as const;

/** Lists the witness orders as text. That is not needed if the picture shows them as linearization points. */
function orders({ witness, hasPoints, clients, operations, facts, shows }: HistoryData): HTMLElement | undefined {
  const size = sumBy(witness, ({ order }) => order.length);
  if (hasPoints || size === 0) return undefined;

  // The first of the header's facts is the level's name.
  const level = facts[0] ?? "";
  const [, isPerSession, about] =
    shows === "commits" ? COMMITS : WITNESS_EXPLANATIONS.find(([pattern]) => pattern.test(level))!;
  // Under `causalMemory` and `pram`, a session's order lists all writes ("change"), but only its own reads.
  const isListed = (at: number, part: string): boolean =>
    !/^(causalMemory|pram)$/.test(facts[0]!) ||
    operations[at]!.kind === "change" ||
    clients[operations[at]!.row] === part;
  const sessionLabel = (part: string): string => (part === "" && witness.length > 1 ? "all other sessions" : part);

  const descriptions = witness.map(({ part, order }) => [
    isPerSession && sessionLabel(part) !== "" && h("b", {}, `${sessionLabel(part)}: `),
    order
      .filter((at) => isListed(at, part))
      .map((at) => `${clients[operations[at]!.row]!} ${operations[at]!.what}`)
      .join(", then "),
  ]);
  const list =
    descriptions.length === 1
      ? h("p", {}, ...descriptions[0]!)
      : h("ol", { class: "reasons" }, ...descriptions.map((description) => h("li", {}, ...description)));

  return h(
    "section",
    {},
    h("h2", {}, witness.length === 1 ? "Witness order" : `${witness.length} witness orders`),
    h("p", { class: "about" }, about),
    size <= MAX_LISTED_OPERATIONS
      ? list
      : h(
          "p",
          { class: "about" },
          `The witness has ${size.toLocaleString("en")} entries. Use check --json to list them.`,
        ),
  );
}

/** The legend has only the marks and keys that apply to this history. */
function legend({ operations, hasPoints, refutation: refuting, cycle, isTimed, shows }: HistoryData): HTMLElement {
  const item = (name: string, look: string): HTMLElement =>
    h("span", { class: "legend-item" }, h("i", { class: `swatch ${look}` }), name);
  const has = (outcome: string): boolean => operations.some((operation) => operation.outcome === outcome);
  const hasCulprit = refuting.length > 0 && cycle.length === 0;
  const keys = [
    ["← →", "next operation"],
    ["↑ ↓", "next client"],
    ["n", refuting.length > 0 ? "next match or counterexample step" : "next match"],
    ...(refuting.length > 0 ? [["j", "first violation"]] : []),
    ["/", "find"],
    ["+ − 0", "zoom"],
    ...(isTimed ? [["x", "axis"]] : []),
  ];

  return h(
    "footer",
    {},
    h(
      "div",
      { class: "legend" },
      item("reads", "is-look"),
      item("writes", "is-change"),
      has("mismatch") && item("compare-and-set failed", "is-mismatch"),
      has("info") && item("never completed", "is-open"),
      hasPoints && item(shows === "commits" ? "possible commit point" : "linearization point", "is-point"),
      hasCulprit && item("first violation", "is-culprit"),
    ),
    h(
      "p",
      {},
      "Drag to pan, scroll to zoom, click to select. ",
      ...keys.flatMap(([key, what]) => [h("kbd", {}, key!), ` ${what}  `]),
    ),
  );
}
