/** Gives a violated guarantee's `unless` the record of the run. */
import type { RecordedRun } from "../../../protocol.ts";
import type { Run } from "../../../run/run.ts";
import { excuseFor } from "../../../scenario/contract/guarantees.ts";
import { setupOf } from "../../../scenario/contract/setup.ts";
import { membershipOf } from "../../cluster/liveness/members.ts";

/** Real processes have no simulated nodes. */
const simulatedNodes = ({ options, world }: Run) =>
  options.host === undefined ? world.nodes.map(({ index }) => world.simulated(index)) : [];

export const largestClockErrorNs = (run: Run): number =>
  Math.max(0, ...simulatedNodes(run).map((node) => node.largestClockErrorNs));

/** Why the protocol does not guarantee this check in the finished run, if it says so. */
export function excuseIn(run: Run, name: string): string | undefined {
  const { protocol, world: config } = run.scenario;
  const { options, network } = config;
  const setup = setupOf(config);

  return excuseFor(protocol, options, setup, name, (): RecordedRun => {
    const endpoints = run.options.host === undefined ? membershipOf(run.world, true).members : [];
    const members = simulatedNodes(run).filter(({ index }) => endpoints.includes(index));
    return {
      ...setup,
      options,
      network,
      members: run.options.host === undefined ? members.map(({ id }) => id) : setup.nodes,
      versions: members.map(({ version }) => version),
      clockErrorNs: largestClockErrorNs(run),
    };
  });
}
