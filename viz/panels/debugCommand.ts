/** The `splitbrain debug` command that stops a run of real programs at the current event. */
import { h, setText } from "../dom.ts";
import { currentRow } from "../model/narrative/rows.ts";
import type { Panel, View } from "../view.ts";
import type { PageActions } from "./header.ts";

const SAVED = "as-is";
const CAPTION = "Rerun to here, and open a shell";
/** A trace may come from anyone, and the command is pasted into a shell. */
const PLAIN_WORD = /^\w[\w.-]*$/;

/** The selected node, the step's, the event's or its peer, whichever is first to be a real program. */
function instanceOf({ run, session, details }: View, real: readonly string[]): string {
  const row = run.story.sequence?.[currentRow(session)];
  const { node = -1, peer = -1 } = details?.event.id === session.event ? details.event : {};
  const ofRow = row?.event === session.event ? row.instance : undefined;
  const names = [run.nodes[session.selectedNode ?? -1], ofRow, run.endpoints[node], run.endpoints[peer], row?.instance];
  return names.find((name) => name !== undefined && real.includes(name)) ?? real[0]!;
}

/** Undefined if the run has no real program. */
export function debugPanel(view: View, actions: PageActions): Panel | undefined {
  const { result, summary } = view.run.story;
  const real = result?.services?.realInstances?.filter((name) => PLAIN_WORD.test(name)) ?? [];
  if (real.length === 0 || summary === undefined) return undefined;
  const command = h("code", { class: "debug-command" });
  const copy = h("button", { type: "button", class: "link", "aria-label": "Copy the command" }, "Copy");
  copy.addEventListener("click", () => {
    // Only a secure page has the clipboard. Elsewhere the selection can be copied.
    getSelection()?.selectAllChildren(command);
    const confirm = (): void => {
      setText(copy, "Copied");
      setTimeout(() => setText(copy, "Copy"), 900);
    };
    navigator.clipboard?.writeText(command.textContent).then(confirm, () => {});
  });
  const save = async (): Promise<void> => {
    const scenario = await view.link.changed(undefined);
    if (!("problem" in scenario)) actions.saveText({ name: SAVED, source: scenario.source });
  };
  const { debugTrace } = actions;
  const link = h("button", { type: "button", class: "link", click: () => void save() }, `${SAVED}.yaml`);
  const element = h(
    "section",
    { class: "panel debug", "aria-label": "Debug" },
    h("div", { class: "panel-head" }, h("h2", {}, "Debug"), h("p", { class: "panel-caption" }, CAPTION), copy),
    command,
    debugTrace === undefined && h("p", { class: "hint" }, "First save ", link, " beside this run's scenario."),
  );
  const [start, end] = debugTrace ? [debugTrace, " --allow-commands"] : [`npx splitbrain debug ${SAVED}.yaml`, ""];
  return {
    element,
    update: () => setText(command, `${start} --at ${view.session.event} --on ${instanceOf(view, real)}${end}`),
  };
}
