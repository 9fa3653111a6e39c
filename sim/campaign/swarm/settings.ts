/** The factors that vary in a protocol's hunt, and their values for a seed. */
import { getOrAdd } from "../../data/maps.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { clusterFactors } from "./cluster.ts";
import { Design, type Choose } from "./design.ts";
import { environmentFactors } from "./environment.ts";
import { faultFactors } from "./faults/faults.ts";
import { optionFactors, shortRetentions } from "./options.ts";
import { outlineFactors } from "./outline.ts";
import { episodeFactors } from "./episodes.ts";
import { phaseFactors } from "./faults/phases.ts";
import type { Profile } from "./profile.ts";
import type { RunKind } from "./run-kinds.ts";
import { workloadFactors } from "./workload/workload.ts";

const designs = new WeakMap<AnyProtocol, Map<string, Design>>();

/** Each kind of run has its own design. None depends on the settings that are held fixed. */
function designOf(protocol: AnyProtocol, profile: Profile, kind: RunKind, variesOptIn: boolean): Design {
  const known = getOrAdd(designs, protocol, () => new Map());
  const key = `${kind}/${profile.leastNodes}/${profile.hasLeader}/${variesOptIn}`;
  return getOrAdd(
    known,
    key,
    () =>
      new Design(kind, [
        ...clusterFactors(protocol, { leastNodes: profile.leastNodes, kind }),
        ...optionFactors(protocol, variesOptIn),
        ...(kind === "outlasting" ? [shortRetentions(protocol)] : []),
        ...workloadFactors(protocol, profile, kind),
        ...environmentFactors(kind),
        ...outlineFactors(kind),
        ...faultFactors(protocol, kind),
        ...episodeFactors(kind),
        ...phaseFactors(kind),
      ]),
  );
}

interface Place {
  readonly kind: RunKind;
  /** Among the runs of its kind. */
  readonly index: number;
  readonly seed: number;
  readonly attempt: number;
  readonly variesOptIn: boolean;
}

export const settingsOf = (
  protocol: AnyProtocol,
  profile: Profile,
  { kind, index, seed, attempt, variesOptIn }: Place,
): Choose =>
  designOf(protocol, profile, kind, variesOptIn).settings(index, attempt, `${seed}/swarm/${attempt}/settings`);
