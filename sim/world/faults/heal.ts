import type { FaultDefinition, FaultWorld } from "./fault.ts";

/** What `heal` takes to end everything. */
export const EVERYTHING = "all";

/** The sections of a scenario whose own delays and losses `heal` can end, unless a fault has that name. */
export const SECTIONS: readonly string[] = ["network", "disk", "cpu"];

/** Everything ends now, or what is called so: links mend, nodes restart and resume. A clock that jumped stays where it is. */
export const heal: FaultDefinition = {
  kind: "heal",
  summary: "Ends active faults: links recover, crashed nodes restart and paused nodes resume.",
  source: "The final phase of Jepsen's nemeses.",
  params: {
    type: "text",
    summary: "`all`, or the name or kind of the faults to end. " +
      "`network`, `disk` or `cpu` ends the losses of that section's settings, and cuts its delays to 1ms.",
  },
  instant: true,
  choose(world, { params: { value } }) {
    const nodes = world.schedules.struck(calledSo(value));
    const did = nodes.length > 0 || isSection(world, value);
    return { nodes, did, ...(value !== EVERYTHING && { data: { only: value } }) };
  },
  begin(world, { params: { value } }) {
    if (value === EVERYTHING) return world.schedules.endAll();
    if (!isSection(world, value)) return world.schedules.endOnly(value);

    world.healed = [...world.healed, value];
    if (value === "network") world.network.healSettings();
  },
  end() {},
};

const isSection = ({ config }: FaultWorld, value: string): boolean =>
  SECTIONS.includes(value) && !config.faults.some(({ name }) => name === value);

const calledSo = (value: string): string | undefined => (value === EVERYTHING ? undefined : value);
