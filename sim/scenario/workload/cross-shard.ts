import type { AnyProtocol } from "../../protocol.ts";
import { thrownInWords } from "../../runtime/thrown.ts";
import type { ScenarioFile } from "../file.ts";
import type { Reader } from "../reading/reader.ts";
import { isTransactional } from "./transactions.ts";

const KEYS_EXAMINED = 1000;

/** Reports a `workload.crossShard` that cannot take effect. */
export function checkCrossShard(file: ScenarioFile, protocol: AnyProtocol, reader: Reader): void {
  const { workload, options } = file;
  const spot = reader.keyAt("workload.crossShard");
  if (spot === undefined || workload?.crossShard === undefined) return;
  if (protocol.shardOf === undefined) {
    const hint = "use sharded-transactions, or a protocol that declares `shardOf`";
    return reader.report(spot, `\`crossShard\` needs a sharded protocol, and ${protocol.name} is not one`, hint);
  }
  if (workload.script !== undefined) {
    return reader.report(spot, "`crossShard` has no effect on a script, which names its own keys");
  }
  if (reader.diagnostics.length > 0 || workload.crossShard === 0) return;

  const count = isTransactional(file, protocol) ? Math.min(workload.keys?.count ?? 1, KEYS_EXAMINED) : KEYS_EXAMINED;
  try {
    const shards = new Set(Array.from({ length: count }, (_, index) => protocol.shardOf?.(`k${index + 1}`, options)));
    if (shards.size === 1) reader.warnings.push("`crossShard` has no effect, because all keys are on one shard");
  } catch (error) {
    reader.report(spot, `\`shardOf\` of the protocol ${protocol.name} threw ${thrownInWords(error)}`);
  }
}
