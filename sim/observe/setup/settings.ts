/**
 * Reports the real system's configuration that a run simulates. A *finding* is something noticed while reading the
 * user's configuration files, such as a setting that is ignored. Findings become *remarks*, the notes and warnings
 * in a report. A remark is identified by a key such as "settings.ignored", which selects its wording.
 */
import { remark, type Remark } from "../../explain/remarks/remark.ts";
import type { Configuration } from "../../result/configuration.ts";
import { distinct, type SettingsFinding } from "../../configuration/findings.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Run } from "../../run/run.ts";
import type { Observer } from "../../run/observer.ts";
import { isBefore } from "../../scenario/versions/release.ts";

/** The remark for one finding. The types `unread` and `fixed` get none here, because `findingRemarks` combines them. */
function remarkOn(finding: SettingsFinding): Remark | [] {
  if (finding.type === "ignored") return remark("settings.ignored", finding.name, finding);
  if (finding.type === "include") return remark("settings.include", finding.name, finding);
  if (finding.type === "listed") return remark("settings.listed", finding.name, finding);
  if (finding.type === "services") return remark("settings.services", finding.file);
  if (finding.type === "chart") return remark("settings.chart", finding.file);
  if (finding.type === "member") return remark("settings.member", `${finding.node}.${finding.name}`, finding);
  if (finding.type === "unread" || finding.type === "fixed") return [];

  // What remains is a cluster size in the files that differs from the simulated one. It is a surprise if the files
  // list every member (`isComplete`), and the scenario did not choose the size (`isStated`).
  const isSurprise = finding.isComplete && !finding.isStated;
  return remark(isSurprise ? "settings.otherSize" : "settings.size", finding.name, finding);
}

/**
 * A remark if each zone became a separate data centre, although nothing suggests that: the user may have meant racks.
 */
function zoneRemarks({ racks = [], settings }: Configuration, { world }: Scenario): Remark[] {
  const isEachRackADataCentre = racks.length > 1 && racks.every(({ dataCentre, rack }) => dataCentre === rack);
  const hasReplicationPerDataCentre = settings.some(({ option }) => option.startsWith("replication."));
  if (!isEachRackADataCentre || hasReplicationPerDataCentre || world.network.regions !== undefined) return [];
  return [remark("settings.zones", "", { zones: racks.map(({ rack }) => rack) })];
}

/** The presets that were corrected in release 0.15. */
const CORRECTED_PRESETS = ["etcd", "patroni", "mongodb", "cassandra"];

/** For a scenario that may predate the correction. One that uses TCP gets a different remark. */
function correctionRemarks({ protocolName, writtenBy, world }: Scenario): Remark[] {
  const mayBeOld = world.network.transport === "datagram" && isBefore(writtenBy, 15);
  return mayBeOld && CORRECTED_PRESETS.includes(protocolName) ? [remark("preset.corrected", protocolName)] : [];
}

/** A remark for each setting that the real system would raise to its minimum. */
function raisedRemarks({ protocol, world }: Scenario): Remark[] {
  return Object.entries(protocol.preset?.settings.minimums ?? {}).flatMap(([name, least]) => {
    const value = Number(Object(world.options)[name]);
    return value > 0 && value < least ? remark("settings.raised", name, { value, least }) : [];
  });
}

/** One remark for all `fixed` settings, one for each file with `unread` settings, and one for each other finding. */
export function findingRemarks(given: readonly SettingsFinding[]): Remark[] {
  const findings = distinct(given);
  const unread = findings.filter((finding) => finding.type === "unread");
  const unreadRemarks = [...new Set(unread.map(({ file }) => file))].map((file) => {
    const names = unread.filter((finding) => finding.file === file).map(({ name, line }) => ({ name, line }));
    return remark("settings.unread", file, { names });
  });

  const fixed = findings.filter((finding) => finding.type === "fixed");
  return [
    ...(fixed.length > 0 ? [remark("settings.fixed", "", { settings: fixed })] : []),
    ...unreadRemarks,
    ...findings.flatMap(remarkOn),
  ];
}

/** The remarks about the user's files. A campaign calls this itself, because its workers do not get the files. */
export const settingsRemarks = (scenario: Scenario): Remark[] => [
  ...findingRemarks(scenario.configuration?.findings ?? []),
  ...raisedRemarks(scenario),
];

export const observeSettings = ({ scenario }: Run): Observer | undefined =>
  scenario.configuration && {
    report: () => ({ configuration: scenario.configuration }),
    remarks: ({ verdict }) => [
      ...settingsRemarks(scenario),
      ...zoneRemarks(scenario.configuration!, scenario),
      ...(verdict === "fail" ? [] : correctionRemarks(scenario)),
    ],
  };
