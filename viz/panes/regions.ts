/** Builds a replay's panels, and puts them into its regions: cluster, selection, timeline and steps. */
import { h } from "../dom.ts";
import { ClientsPanel } from "../panels/clients.ts";
import { clusterPanel } from "../panels/cluster.ts";
import { debugPanel } from "../panels/debugCommand.ts";
import { headerPanel, type PageActions } from "../panels/header.ts";
import { inspectorPanel } from "../panels/inspector.ts";
import { ProbabilityPanel } from "../panels/what-if/probability.ts";
import { OperationCard } from "../panels/plot/card.ts";
import { sequencePanel } from "../panels/sequence.ts";
import { sourcePanel } from "../panels/verdict/source.ts";
import { statePanel } from "../panels/state.ts";
import { summaryPanel } from "../panels/verdict/summary.ts";
import { TimelinePanel } from "../panels/timeline/timeline.ts";
import { transcriptPanel } from "../panels/transcript.ts";
import { eventStepper, transportPanel } from "../panels/transport.ts";
import type { Panes } from "./panes.ts";
import type { BundledScenario } from "../scenarios.ts";
import type { Panel, View } from "../view.ts";
import { mutantOffer } from "../step/mutant.ts";
import { overviewPanel } from "../panels/timeline/overview.ts";
import { findingSection } from "../panels/verdict/finding.ts";
import { StepSection } from "../step/replay.ts";
import { headingPanel } from "./heading.ts";

/**
 * Returns the header, and the panels in three lists for the viewer to update. `panels` are the drawings and controls.
 * `onWindow` are those of them that depend on the visible time window. `texts` are updated less often during playback.
 */
export function fillRegions(view: View, panes: Panes, actions: PageActions, scenarios: readonly BundledScenario[]) {
  const header = headerPanel(view, actions, scenarios, panes.sequenceButton);
  const cluster = clusterPanel(view);
  const sequence = sequencePanel(view, panes);
  const source = sourcePanel(view);
  const card = new OperationCard(view.session);
  const clients = new ClientsPanel(view, () => panes.wantsVerdict);
  const drawing = new TimelinePanel(view, card, clients.element);
  const timeline = panes.whileOpen("timeline", drawing);
  const overview = overviewPanel(view);
  const transport = transportPanel(view, actions, overview.element, drawing.controls);
  const selection = selectionRegion(view, panes, [clients.verdict, card.categoryButtons(), card.element]);
  const side = sideRegion(view, panes, actions);
  panes.fill(...[side, sequence, source, cluster, selection, timeline, transport].map((panel) => panel?.element));
  // The timeline goes first, because setting a canvas's font makes the browser recalculate all pending styles.
  const onWindow = [timeline, overview, clients];
  const panels = [...onWindow, cluster, transport, sequence, source, ...side.panels].filter(
    (panel) => panel !== undefined,
  );
  return { header, onWindow, panels, texts: [...selection.panels, side.transcript, card] };
}

function selectionRegion(view: View, { selection: tabs, isOfServices }: Panes, operations: readonly HTMLElement[]) {
  const heading = headingPanel(view);
  const state = statePanel(view);
  const inspector = inspectorPanel(view);
  const handler = new StepSection(view, true);
  const source: Panel = { element: handler.element, update: () => handler.update(handler.element) };
  tabs.add("state", "State", state.element);
  tabs.add("event", "Event", inspector.element);
  if (!isOfServices) tabs.add("source", "Source", source.element);
  tabs.add("operations", "Operations", ...operations);
  const element = h(
    "section",
    { class: "selection", "aria-label": "Selection" },
    heading.element,
    tabs.bar,
    tabs.pages,
  );
  return { element, panels: [heading, state, inspector, source] };
}

function sideRegion(view: View, panes: Panes, actions: PageActions) {
  const { side: tabs } = panes;
  const summary = summaryPanel(view);
  const debug = debugPanel(view, actions);
  const probability = new ProbabilityPanel(view, actions.workshop);
  const stepper = eventStepper(view);
  const transcript = panes.whileOpen("events", transcriptPanel(view));
  if (summary !== undefined) {
    tabs.add(
      "steps",
      "What happened",
      findingSection(view, actions),
      mutantOffer(view, actions.branch),
      summary.element,
    );
  }
  summary?.element.lastElementChild!.append(probability.element);
  tabs.add("events", "Events", transcript.element, stepper.element);
  const element = h("aside", { class: "side", "aria-label": "Steps and events" }, tabs.bar, tabs.pages, debug?.element);
  return { element, transcript, panels: [summary, debug, probability, stepper] };
}
