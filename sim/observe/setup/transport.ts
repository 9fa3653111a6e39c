/** Adds remarks (notes in a run's report) on the transport, TCP or datagrams. */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import { linksOf } from "../../scenario/cluster/transport.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { isBefore } from "../../scenario/versions/release.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";

/** The release, 0.15, that corrected the TCP model. */
const TCP_CORRECTED_IN = 15;

/** The nodes' transport or, if they use datagrams, the clients'. `key` is the scenario key that sets it. */
function transportInUse({ world: { network, workload } }: Scenario) {
  const betweenNodes = network.transport ?? "datagram";
  return betweenNodes === "datagram"
    ? { key: "workload.network.transport", name: workload.network.transport ?? "datagram" }
    : { key: "network.transport", name: betweenNodes };
}

export function observeTransport(run: Run): Observer | undefined {
  const { scenario } = run;
  const { network } = scenario.world;
  const { key, name } = transportInUse(scenario);
  if (name === "datagram") {
    // Datagrams need a remark only if they replace a protocol's default of TCP (`tcp`).
    if (scenario.protocol.tcp === undefined || network.transport === undefined) return undefined;
    // `scenario.datagrams` is the reason why the loader chose datagrams. If it is unset, the user chose them, which is
    // worth a remark only if messages were lost.
    if (scenario.datagrams !== undefined) return { remarks: () => datagramRemarks(scenario) };
    const transportRemark = remark("network.transport", "network.transport", { name });
    return {
      remarks({ metrics }) {
        const lostMessages = metrics["messages.dropped.loss"] ?? 0;
        return lostMessages > 0 ? [transportRemark] : [];
      },
    };
  }

  return {
    remarks({ verdict }) {
      const { transport } = run.world.post;
      // Here the clients may use TCP while the nodes use datagrams.
      const remarks = network.transport === "datagram" ? datagramRemarks(scenario) : [];
      // `writtenBy` is the release that generated the scenario file.
      if (verdict !== "fail" && isBefore(scenario.writtenBy, TCP_CORRECTED_IN)) {
        remarks.push(remark("network.corrected", ""));
      }
      if (linksOf(scenario.world).some(({ fifo }) => fifo)) remarks.push(remark("network.fifo", ""));
      if (transport?.hadShortPartition) remarks.push(remark("network.shortPartition", key));
      if (transport?.wasUsed) remarks.push(remark("network.transport", key, { name }));
      return remarks;
    },
  };
}

/**
 * Reports why a scenario uses datagrams in place of TCP. A sweep calls this itself, because its workers get scenarios
 * with `transport: datagram` already set, which have lost the reason.
 */
export const datagramRemarks = ({ datagrams: reason, protocol }: Scenario): Remark[] =>
  reason === undefined ? [] : [remark("network.datagrams", protocol.tcp?.transport ?? "tcp", reason)];
