/** The live page's keyboard. */
import { helpDialog } from "../panels/help.ts";
import type { Player } from "./player.ts";

const REWIND_NS = 50e6;

export function pauseAnd(player: Player, command: "step" | "skip"): void {
  player.play(false);
  void player.send({ do: command });
}

const SHORTCUTS: readonly { key: string; shown: string; what: string; run(player: Player): unknown }[] = [
  { key: " ", shown: "space", what: "play, pause", run: (player) => player.play(!player.isPlaying) },
  { key: "ArrowRight", shown: "→", what: "next event", run: (player) => pauseAnd(player, "step") },
  { key: "n", shown: "n", what: "next step of the story", run: (player) => pauseAnd(player, "skip") },
  {
    key: "ArrowLeft",
    shown: "←",
    what: "back 50 ms",
    run: (player) => player.seek((player.frame?.now ?? 0) - REWIND_NS),
  },
  { key: "z", shown: "z", what: "undo", run: (player) => player.undo() },
  { key: "Z", shown: "⇧Z", what: "redo", run: (player) => player.redo() },
];

const OF_PAGE = [
  ["tab enter", "open the menu of a node, client or message"],
  ["esc", "close the menu"],
  ["t", "switch between light and dark"],
  ["o", "open a file"],
  ["?", "this help"],
] as const;

/** Returns the dialog that lists the keys. */
export function listenForKeys(player: Player, signal: AbortSignal): HTMLElement {
  const session = { title: "Session", keys: SHORTCUTS.map(({ shown, what }) => [shown, what] as const) };
  const help = helpDialog([session, { title: "Page", keys: OF_PAGE }], "The URL stores your actions and the time.");
  // Space presses the focused control only for a user who is moving through the page by keyboard.
  let usesPointer = false;
  const onKey = (event: KeyboardEvent): void => {
    const target = event.target as HTMLElement;
    const isUndo = event.key.toLowerCase() === "z";
    // Undo and redo also work with Ctrl or Cmd, and Shift alone decides between them.
    let { key } = event;
    if (isUndo) key = event.shiftKey ? "Z" : "z";
    const isBrowserShortcut = event.altKey || ((event.ctrlKey || event.metaKey) && !isUndo);
    if (isBrowserShortcut || target.closest("input:not([type=range])")) return;

    if (key === "?") {
      event.stopPropagation();
      return help.open ? help.close() : help.showModal();
    }
    if (target.closest("dialog")) return;
    if (key === "Tab" || key === "Enter") usesPointer = false;
    const shortcut = SHORTCUTS.find((candidate) => candidate.key === key);
    if (shortcut === undefined) return;

    // These controls handle the key themselves.
    let owners = "select";
    if (key === " ") owners = "select, button, summary";
    else if (key.startsWith("Arrow")) owners = "select, input, .splitter";
    const overridesControl = key === " " && usesPointer;
    if (target.closest(owners) && !overridesControl) return;

    event.preventDefault();
    if (overridesControl) target.blur();
    shortcut.run(player);
  };
  document.addEventListener("pointerdown", () => (usesPointer = true), { signal, capture: true });
  document.addEventListener("keydown", onKey, { signal });
  return help;
}
