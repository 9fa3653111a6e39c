/** The state of a user's protocol. Its types are gone once it is loaded, so the fields come from a short run. */
import { Log } from "../../data/log.ts";
import { SortedMap } from "../../data/sorted-map.ts";
import { loadText, registryWith } from "../../app/load/loaded.ts";
import { runAlone } from "../../app/run/run.ts";
import type { AnyProtocol, Invariant } from "../../protocol.ts";
import type { StateType } from "../../reference/entry.ts";
import { textOfObject } from "../../scenario/object.ts";

function kindOf(value: unknown): string {
  if (value === null) return "null";
  if (value instanceof Log) return "Log";
  if (value instanceof SortedMap) return "SortedMap";
  if (Array.isArray(value)) return "array";
  return typeof value === "object" ? "record" : typeof value;
}

export function observedState(protocol: AnyProtocol): StateType {
  const kindsByField = new Map<string, Set<string>>();
  const recorder: Invariant<object> = {
    name: "fields",
    summary: "",
    begin: () => null,
    onChange(_memory, node, view) {
      for (const [field, value] of Object.entries(view.shown(node) ?? {})) {
        kindsByField.set(field, (kindsByField.get(field) ?? new Set<string>()).add(kindOf(value)));
      }
      return undefined;
    },
  };

  const watched = { ...protocol, invariants: [recorder] };
  const { text, named } = textOfObject({ version: 2, protocol: watched, duration: "3s" });
  runAlone(loadText({ text, file: "scenario", protocols: registryWith(named) }));

  const fields = [...kindsByField].map(([name, kinds]) => ({ name, type: [...kinds].join(" | "), summary: "" }));
  return { fields, records: [] };
}
