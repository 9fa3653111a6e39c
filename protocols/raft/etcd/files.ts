/** Reads etcd's flags, which a configuration file, the environment and Helm values each spell differently. */
import type { FileEntry, FileMeaning, PresetFiles, RealSetting } from "../../../sim/protocol.ts";
import { asSettings, etcdMembersIn, firstWord, lowerCase, sizeOf } from "../../presets/index.ts";

/** Strips the prefixes from a name, and spells out etcdctl's `l` and `s` for `consistency`. */
export function expand(written: string, value: string): RealSetting[] {
  const name = written.replace(/^(ETCD_|etcd\.)?(experimental[-_])?/i, "");
  return [[name, name === "consistency" ? value.replace(/^l$/, "linearizable").replace(/^s$/, "serializable") : value]];
}

function membersIn(list: string): FileMeaning[] {
  if (list === "") return [{ type: "unrelated", name: "initial-cluster" }];
  const count = etcdMembersIn(list);
  return count === undefined ? [] : [{ type: "size", count, isComplete: true, name: "initial-cluster" }];
}

const TUNING = /^(heartbeat-interval|election-timeout|pre-vote|snapshot-count)$/;

/** What an entry of a file means: the cluster's size, an include, or a setting. `beside` looks up another entry. */
function interpret({ syntax, name: written, text: words, beside }: FileEntry): FileMeaning[] {
  if (syntax === "key" && /^(etcd\.)?replicaCount$|^spec\.size$/.test(written)) return [sizeOf(words)];
  const [name, text] = expand(written, syntax === "flag" ? firstWord(words) : words)[0]!;
  const flag = lowerCase(name).replaceAll("_", "-");
  const isArgument = syntax === "flag" || syntax === "variable";
  // etcd reads only the variables that start with ETCD_. A name in lower case is an argument, as k3s takes them.
  if (syntax === "variable" && !/^ETCD_[A-Z\d_]+$/.test(written) && !/^[a-z][a-z\d.-]*$/.test(written)) return [];
  if (flag === "config-file" && isArgument) return text === "" ? [] : [{ type: "include", path: text }];
  if (flag === "initial-cluster") return membersIn(words);
  // A client's list of URLs names no nodes of the scenario, and need not be complete.
  if (flag === "endpoints" && /[:.$]/.test(text)) return [];
  if (isArgument && TUNING.test(flag) && (beside("--config-file") ?? beside("ETCD_CONFIG_FILE"))) {
    return [{ type: "ignored", name: flag, remedy: "with `--config-file`, etcd reads no other flag or variable" }];
  }
  return asSettings([[name, text]]);
}

export const files: PresetFiles = {
  formats: [],
  markers: /^(ETCD_|(etcd\.)?(initial-cluster|listen-(peer|client)-urls|election-timeout|heartbeat-interval) )/,
  interpret,
  notInFiles: ["endpoints", "keepalive-time", "keepalive-timeout"],
  otherNames: ["initial-cluster"],
};
