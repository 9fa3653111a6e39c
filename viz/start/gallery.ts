/** The bundled scenarios as cards, each with a thumbnail of its run: outages and questions first, then by family. */
import { h, isNarrow, setText, withCode } from "../dom.ts";
import type { BundledScenario } from "../scenarios.ts";
import { glimpses } from "./glimpses.ts";
import { matches } from "./search.ts";
import { thumbnail } from "./thumbnail.ts";

/** What the folders of the scenarios are called, in the order in which they are shown. */
const families: { readonly [folder: string]: string } = {
  architectures: "Architectures",
  presets: "Real systems",
  raft: "Raft",
  "multi-paxos": "Multi-Paxos",
  epaxos: "EPaxos",
  viewstamped: "Viewstamped Replication",
  hotstuff: "HotStuff",
  "sharded-transactions": "Sharded transactions",
  "primary-backup": "Primary-backup replication",
  chain: "Chain replication",
  abd: "Leaderless register (ABD)",
  "quorum-store": "Quorum stores",
  "lww-register": "Last-writer-wins registers",
  crdt: "CRDTs",
  kafka: "Kafka",
  "work-queue": "Work queues",
  outbox: "Events, outboxes and sagas",
  gossip: "Gossip and membership",
  counter: "Rolling upgrades",
  intro: "Introductions",
  experiments: "Experiments",
};

export interface Gallery {
  readonly element: HTMLElement;
  /** Shows only the scenarios that match, and returns their number. `protocols`: the searchable text of each protocol. */
  search(text: string, protocols: { readonly [protocol: string]: string }): number;
  /** Runs the first one that is shown. */
  runFirst(): void;
}

export function gallery(scenarios: readonly BundledScenario[], run: (scenario: BundledScenario) => void): Gallery {
  const cards = scenarios.map((scenario) => ({
    scenario,
    words: wordsOf(scenario),
    card: scenarioCard(scenario, run),
  }));
  const titles = [...new Set(["Outages", "Questions", ...Object.values(families), ...scenarios.map(groupOf)])];
  const groups = titles.flatMap((title) => {
    const groupCards = cards.filter(({ scenario }) => groupOf(scenario) === title);
    if (groupCards.length === 0) return [];
    const elements = groupCards.map(({ card }) => card);
    return [{ cards: groupCards, ...groupSection(title, elements) }];
  });
  return {
    element: h("div", { class: "scenario-groups" }, ...groups.map(({ element }) => element)),
    search(text, protocols) {
      for (const { scenario, words, card } of cards) {
        card.hidden = !matches(`${words} ${(protocols[scenario.protocol] ?? "").toLowerCase()}`, text);
      }
      for (const group of groups) group.update(text.trim() !== "");
      return cards.filter(({ card }) => !card.hidden).length;
    },
    runFirst() {
      const first = groups.flatMap((group) => group.cards).find(({ card }) => !card.hidden);
      if (first !== undefined) run(first.scenario);
    },
  };
}

/** Groups start collapsed, so that the page stays short. A search opens those that have a match. */
function groupSection(
  title: string,
  cards: readonly HTMLElement[],
): { element: HTMLElement; update(isSearching: boolean): void } {
  const count = h("span", { class: "scenario-count" });
  const summary = h("summary", {}, h("h2", {}, title), count);
  const element = h("details", { class: "scenario-group" }, summary, h("div", { class: "scenario-cards" }, ...cards));
  const update = (isSearching: boolean): void => {
    const shown = cards.filter(({ hidden }) => !hidden).length;
    element.hidden = shown === 0;
    const isFeatured = title === "Outages" || title === "Questions";
    element.open = isSearching || (!isNarrow() && isFeatured);
    setText(count, String(shown));
  };
  update(false);
  return { element, update };
}

function groupOf({ id, asks }: BundledScenario): string {
  const folder = id.split("/")[0] as string;
  if (folder === "outages") return "Outages";
  // `asks` is the question that the scenario answers, if it has one.
  if (asks !== undefined && folder !== "architectures") return "Questions";
  return families[folder] ?? folder;
}

function wordsOf(scenario: BundledScenario): string {
  const { id, title, question, description, protocol } = scenario;
  return [id, title, question, description, protocol, groupOf(scenario)].join(" ").toLowerCase();
}

export function scenarioCard(scenario: BundledScenario, run: (scenario: BundledScenario) => void): HTMLElement {
  const { id, title, asks, description } = scenario;
  const glimpse = glimpses[id];
  return h(
    "button",
    { type: "button", class: "scenario-card", "data-scenario": id, click: () => run(scenario) },
    glimpse !== undefined && h("span", { class: "scenario-picture" }, thumbnail(glimpse)),
    h("strong", {}, asks ?? title),
    h("span", { class: "scenario-description" }, ...withCode(description)),
    h("code", {}, id),
  );
}
