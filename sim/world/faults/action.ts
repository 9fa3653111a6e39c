import { TEST_MACHINE } from "../../trace/service-names.ts";
import type { Selector } from "../config.ts";
import type { FaultDefinition } from "./fault.ts";
import { select } from "./select.ts";

export const action: FaultDefinition = {
  kind: "action",
  summary: "Calls one of the test's `actions` for each selected instance, even if that instance is down.",
  source: "Leadership transfers, membership changes and compactions, as in Jepsen's nemeses.",
  params: { type: "selector" },
  beside: {
    run: { type: "text", summary: "The name of the function in `actions`." },
    optional: { type: "boolean", summary: "Only warn if the function also throws in a run without other faults." },
  },
  required: ["run"],
  instant: true,
  choose(world, fault) {
    const nodes = select(world, fault.params.value as Selector, fault.stream);
    return { nodes, did: nodes.length > 0 };
  },
  begin(world, { params, stream }, { nodes }) {
    const [leader] = select(world, { type: "leader" }, stream).map((index) => world.nameOf(index));
    const isOptional = params["optional"] === true;
    for (const node of nodes.map((index) => world.nameOf(index))) {
      world.supervisor.act(
        TEST_MACHINE,
        { type: "action", name: params["run"], node, leader, isOptional },
        world.cause,
      );
    }
  },
  end() {},
};
