/** Sets `network.transport: datagram` in each cell of an experiment that states no transport. */
import type { Experiment } from "../scenario.ts";
import { ScenarioDocument } from "../reading/document.ts";
import { withSettings } from "../versions/explicit.ts";

const networkWith = (json: string): string => JSON.stringify({ transport: "datagram", ...JSON.parse(json) });

/** A cell that sets the whole `network` replaces that of the scenario's text, so it needs the transport too. */
export function withDatagrams({ text, axes, ...others }: Experiment): Experiment {
  const isStated = new ScenarioDocument(text, "-").yaml.toJS().network?.transport !== undefined;
  return {
    ...others,
    text: isStated ? text : withSettings(text, [{ path: "network.transport", value: "datagram" }]),
    axes: axes.map((axis) => ({
      ...axis,
      values: axis.values.map((value) => ({
        ...value,
        ...(axis.path === "network" && { text: networkWith(value.text) }),
        ...(value.overrides && {
          overrides: value.overrides.map((override) =>
            override.path === "network" ? { ...override, value: networkWith(override.value) } : override,
          ),
        }),
      })),
    })),
  };
}
