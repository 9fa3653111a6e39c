/** The events that facts count, and that the record of a run does not keep. */
import { detectionsOf } from "../../explain/list/declared.ts";
import { Overcounts } from "../../explain/list/overcounts.ts";
import type { Names } from "../../explain/names.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { Annotation, TraceEvent, TraceSink } from "../../trace/event.ts";
import { declarationsOf } from "../../run/declarations.ts";

export class FactWatch implements TraceSink {
  readonly takesAnnotations: boolean;
  readonly takesRoutine: boolean;
  /** Finds the updates that were applied more than once, for a protocol in which that can happen. */
  readonly overcounts: Overcounts | undefined;
  /** A failure detector's decisions about a member whose process was alive. */
  readonly falseDeaths: { readonly member: string; readonly timeNs: number }[] = [];
  /** The reason of each failed operation, by the id of its `fail` event. */
  readonly errors = new Map<number, string>();
  /** The length of the longest list that a read returned to its client. */
  longestRead = 0;
  /** By the name of an event that declares a member dead: the field that names the member. */
  readonly #detections: ReadonlyMap<string, string>;
  readonly #endpoints: readonly string[];
  readonly #alive = new Set<string | undefined>();

  constructor(names: Names, protocol: AnyProtocol) {
    const declarations = declarationsOf(protocol);
    this.overcounts = declarations.mayOvercount ? new Overcounts(names) : undefined;
    this.takesAnnotations = this.takesRoutine = this.overcounts !== undefined;
    this.#detections = detectionsOf(declarations);
    this.#endpoints = [...names.nodes, ...names.clients];
  }

  event(event: TraceEvent): void {
    const { kind, name, node, time } = event;
    this.overcounts?.event(event);
    if (kind === "fail") this.errors.set(event.id, event.reason);
    else if (kind === "ok" && name === "read" && Array.isArray(event.data)) {
      this.longestRead = Math.max(this.longestRead, event.data.length);
    } else if (kind === "boot") this.#alive.add(this.#endpoints[node]);
    else if (kind === "crash") this.#alive.delete(this.#endpoints[node]);
    else if (kind === "emit" && this.#detections.has(name)) {
      const member = String(Object(event.data)[this.#detections.get(name)!]);
      if (this.#alive.has(member)) this.falseDeaths.push({ member, timeNs: time });
    }
  }

  annotation(annotation: Annotation): void {
    if (annotation.type === "change") this.overcounts?.change(annotation.event, annotation.node);
  }
}
