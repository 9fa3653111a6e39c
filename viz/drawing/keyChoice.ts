/**
 * The selector for the key whose value is drawn on each replica. By default it follows the key that the current event
 * is about. The user can choose a fixed key instead (`view.chosenKey`). `view.key` is the key in effect either way.
 */
import { h, setAttribute } from "../dom.ts";
import { evidenceAt, keysNamed } from "../model/narrative/evidence.ts";
import type { View } from "../view.ts";
import { changedKeys } from "./fields.ts";

export class KeyChoice {
  readonly element = h("select", { class: "key-choice", "aria-label": "Key to show on each replica", hidden: true });
  readonly #view: View;
  readonly #follow = h("option", { value: "" });
  /** The keys in the menu, joined, so that it is rebuilt only when they change. */
  #listed = "";
  /** The event whose key was taken last. */
  #followed = -1;

  constructor(view: View) {
    this.#view = view;
    this.element.append(this.#follow);
    this.element.addEventListener("change", () => {
      this.#followed = -1;
      view.chosenKey = this.element.value === "" ? undefined : this.element.value;
      view.key = view.chosenKey;
      view.session.onChange();
    });
  }

  update(): void {
    const drawing = this.#view.shown?.drawing;
    if (drawing === undefined || drawing.key === undefined) return;

    const chosen = drawing.keys.find((key) => key === this.#view.chosenKey);
    if (chosen === undefined) this.#followEvent(drawing.key, drawing.keys);
    setAttribute(this.element, "hidden", undefined);

    // In a membership protocol a key is a node's name, and each replica's value is its view of that node.
    const nameOf = (key: string): string => (drawing.isAboutNode ? `views of ${key}` : `key ${key}`);
    const label = chosen === undefined ? nameOf(drawing.key) : "follow the event";
    if (this.#follow.textContent !== label) this.#follow.textContent = label;

    const listed = drawing.keys.join("\n");
    if (listed !== this.#listed) {
      this.#listed = listed;
      const options = drawing.keys.map((key) => h("option", { value: key }, nameOf(key)));
      this.element.replaceChildren(this.#follow, h("optgroup", { label: "Always show" }, ...options));
    }
    if (this.element.value !== (chosen ?? "")) this.element.value = chosen ?? "";
  }

  /** Switches to the current event's key, if it has one. During playback the key stays, so that it can be read. */
  #followEvent(drawnKey: string, keys: readonly string[]): void {
    const { session, details, run } = this.#view;
    this.#view.key ??= drawnKey;
    if (session.playing) return;
    const hasDetails = details !== undefined && details.event.id === session.event;
    if (!hasDetails || this.#followed === session.event) return;
    this.#followed = session.event;

    const operationKey = details.operation === undefined ? "" : run.keyOf(details.operation.begin.event);
    const changed = details.changes.flatMap(({ before, after }) => changedKeys(before, after));
    // An emitted event's data may name a key, such as the member that a failure detector declares dead.
    const subjects = details.event.kind === "emit" ? Object.values(Object(details.event.data)).map(String) : [];
    // These are the keys that the event may be about, best first.
    // Some protocols key their state by the operation's number.
    const eventKeys = [details.event.key, ...subjects, operationKey, String(details.event.operation), ...changed];

    // The evidence is what the step or failure at this event mentions. In "n1 suspects n2" both nodes may be keys, so a
    // node counts only if the event is about it too.
    const named = keysNamed(evidenceAt(run, session.event), keys).filter(
      (candidate) => eventKeys.includes(candidate) || !run.nodes.includes(candidate),
    );
    const mechanismKey = (session.mechanism?.spread?.write ?? session.mechanism?.operations[0])?.key;

    // In order of preference: the selected mechanism's key, a key that the evidence names, and any key of the event.
    let key = keys.find((candidate) => candidate === mechanismKey);
    key ??= named.find((candidate) => eventKeys.includes(candidate)) ?? named[0];
    key ??= eventKeys.find((candidate) => keys.includes(candidate));
    if (key === undefined || key === this.#view.key) return;
    this.#view.key = key;
    session.onChange();
  }
}
