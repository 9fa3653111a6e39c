/** Detects a protocol that keeps state outside its nodes, by repeating a run and comparing the digests. */
import { remark, type Remark } from "../explain/remarks/remark.ts";
import type { AnyProtocol } from "../protocol.ts";
import { driveToEnd } from "../run/drive.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { OBSERVERS } from "../observe/index.ts";

/** The most runs of one protocol that are repeated, because a property test makes thousands. */
const MAX_REPEATS = 10;

const repeats = new WeakMap<AnyProtocol, number>();

/** Repeats the run, and returns a warning if its digest differs. Each protocol gets at most one warning. */
export function repeatRemarks(scenario: Scenario, protocol: AnyProtocol, digest: string): Remark[] {
  const count = repeats.get(protocol) ?? 0;
  if (count >= MAX_REPEATS) return [];
  repeats.set(protocol, count + 1);
  if (driveToEnd(scenario, OBSERVERS, { purpose: "control" }).result.digest === digest) return [];
  repeats.set(protocol, MAX_REPEATS);
  const text = `the protocol ${protocol.name} is not deterministic: repeating the run gave a different digest. It probably keeps state in a module-level variable. Move that state into the object that \`boot\` returns, and list it in \`durable\` if it must survive a crash.`;
  return [remark("run.unrepeatable", "", text)];
}
