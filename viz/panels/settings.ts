/** The settings of a real system that the run simulated: those that were given, and then the defaults. */
import type { SimulatedSetting } from "../../sim/result/configuration.ts";
import { countOf } from "../../sim/text/units.ts";
import { h } from "../dom.ts";
import type { View } from "../view.ts";
import { roleName } from "../../sim/explain/names.ts";

export function settingsTable({ run }: View): HTMLElement | undefined {
  const configuration = run.story.result?.configuration;
  if (configuration === undefined) return undefined;
  const { system, cluster, settings } = configuration;
  const given = settings.filter(({ isDefault }) => !isDefault);
  const rows = [...given, ...settings.filter(({ isDefault }) => isDefault)].map((setting) =>
    h("tr", {}, h("th", {}, setting.name), h("td", {}, String(setting.value)), h("td", {}, originOf(setting))),
  );
  const nodes = cluster
    .map(({ role, count }) => countOf(count, role === "node" ? role : `${roleName(role, run.story.header)} node`))
    .join(", ");
  const summary = h("summary", {}, h("strong", {}, "Settings"), ` (${system}: ${nodes})`);
  return h("details", { class: "impact settings" }, summary, h("table", {}, ...rows));
}

function originOf({ isDefault, default: usual }: SimulatedSetting): string {
  if (isDefault) return "default";
  return usual === undefined ? "" : `default ${usual}`;
}
