/** A Maelstrom workload as a protocol: its clients, services, model and options. A host supplies the nodes. */
import { derivedFrom } from "../../protocol/invariants/check-record.ts";
import { kindsWhere } from "../../faults/kinds.ts";
import type { AnyProtocol, Invariant, TransactionModel } from "../../protocol.ts";
import { clientProgram } from "./client.ts";
import { topologies } from "./topology.ts";
import { workloads, type WorkloadName } from "./workloads/index.ts";
import type { Workload } from "./workloads/workload.ts";

/** What a node shows. Its own state is not visible. */
export type Shown = {
  /** How it broke Maelstrom's protocol, as a sentence without its subject. */
  readonly failure?: string;
};

const followsProtocol: Invariant<Shown, null> = {
  name: "nodes follow the Maelstrom protocol",
  summary: "Every node answers init, writes only well-formed messages to stdout, and keeps running.",
  begin: () => null,
  onChange(_, node, view) {
    const failure = view.shown(node)?.failure;
    return failure === undefined ? undefined : { message: `${node} ${failure}`, nodes: [node] };
  },
};

const UNEXPECTED_FAULTS = kindsWhere(({ inMaelstrom }) => !inMaelstrom);

export function maelstromProtocol(name: WorkloadName): AnyProtocol {
  const workload: Workload = workloads[name];
  const { model, level } = workload;
  return {
    name: `maelstrom-${name}`,
    summary: `Nodes written for Maelstrom, under its ${name} workload.`,
    options: {
      topology: {
        type: "choice",
        of: Object.keys(topologies),
        default: "grid",
        summary: "The neighbours that the broadcast workload suggests to each node.",
      },
      maxWritesPerKey: {
        type: "integer",
        min: 1,
        default: 16,
        summary: "In transactions, the number of writes after which a key is replaced by a new one.",
      },
    },
    boot: () => ({}),
    onMessage: {},
    onRequest: {},
    client: clientProgram(workload),
    model,
    ...("txn" in workload.operations && { transactions: [model as TransactionModel] }),
    promises: { [level]: true },
    invariants: [derivedFrom(followsProtocol, followsProtocol, { origin: "bundled" })],
    // Maelstrom's nodes keep nothing on disk, expect no duplicates, and take seconds to react.
    swarm: {
      options: { topology: [], maxWritesPerKey: [] },
      workload: { think: ["0s..100ms", "0s..500ms"], operations: [workload.operations] },
      without: [...UNEXPECTED_FAULTS, "powerLoss", "clientFaults", "repeatedValues"],
      plan: () => ({ timescaleMs: 1_000, settleMs: 10_000 }),
    },
  };
}
