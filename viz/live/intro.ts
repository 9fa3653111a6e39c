/** The top of the live page's story panel: what each protocol is, and the bundled scenario that demonstrates it. */
import { familyOf } from "../../sim/explain/families.ts";
import { h, icon, withCode } from "../dom.ts";
import { scenarioOf, scenarios, type BundledScenario } from "../scenarios.ts";
import type { Player } from "./player.ts";
import { renderIfChanged } from "./render.ts";
import { setupOfScenario } from "./scenario.ts";
import type { Frame, Setup } from "./wire.ts";

const FOLDER = "intro/";

/** The protocol's introductory scenario, or else the first one of its family. */
export function introOf(protocol: string): BundledScenario | undefined {
  const family = familyOf(protocol);
  const isOfFamily = ({ id }: BundledScenario) => id.startsWith(FOLDER) && familyOf(id.slice(FOLDER.length)) === family;
  const dedicated = scenarioOf(FOLDER + protocol) ?? scenarioOf(`presets/${protocol}`);
  return dedicated ?? (family === undefined ? undefined : scenarios.find(isOfFamily));
}

/** With other options or another seed, the description may be false. */
const isUnchanged = (setup: Setup, { source }: BundledScenario): boolean =>
  JSON.stringify(setup) === JSON.stringify(setupOfScenario(source));

export class Intro {
  readonly element = h("div", { class: "live-intro" });
  readonly #player: Player;

  constructor(player: Player) {
    this.#player = player;
  }

  /** Describes the protocols until the user's first action, and then mostly makes room for the list of events. */
  show({ actions }: Frame): void {
    const { setups, challenge } = this.#player;
    const isFresh = actions.length === 0;
    renderIfChanged(this.element, [setups, challenge, isFresh], () => {
      if (challenge !== undefined) return [];
      if (setups.length === 1) return this.#single(setups[0]!, isFresh);
      return isFresh ? [...new Set(setups.map(({ protocol }) => protocol))].map((name) => this.#summary(name)) : [];
    });
  }

  #single(setup: Setup, isFresh: boolean): HTMLElement[] {
    const { protocol } = setup;
    const intro = introOf(protocol);
    if (intro === undefined) return [this.#summary(protocol)];
    if (isFresh && isUnchanged(setup, intro)) {
      return [h("h2", {}, intro.title), h("p", {}, ...withCode(intro.description))];
    }
    const click = (): void => void this.#player.playScenario(setupOfScenario(intro.source));
    const label = intro.protocol === protocol ? "Show me" : `Show me ${intro.protocol}`;
    const button = h("button", { type: "button", class: "live-button", click }, icon("play"), label);
    const offer = h("div", { class: "live-show" }, button, h("span", {}, `Example: ${intro.title}`));
    return isFresh ? [this.#summary(protocol), offer] : [offer];
  }

  #summary(protocol: string): HTMLElement {
    const summary = this.#player.summaries[protocol];
    return h("p", {}, h("strong", {}, protocol), ...withCode(summary ? `: ${summary}` : ""));
  }
}
