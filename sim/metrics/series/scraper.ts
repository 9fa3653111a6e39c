/**
 * Scrapes a run in virtual time, as Prometheus would. It reads only the trace's records, live or from a file.
 *
 * A `Target` is one scraped process, and an `Instrument` is one of its counters, gauges or histograms. Events update the
 * instruments, and each scrape passes those of the targets that are up to the listener.
 */
import { getOrAdd } from "../../data/maps.ts";
import { LEAVES, type Annotation, type TraceEvent, type TraceSink } from "../../trace/event.ts";
import type { DeclaredMetrics } from "../declared.ts";
import { ConsensusSeries } from "./consensus.ts";
import { ExportedSeries } from "./exported.ts";
import { exporters } from "./exporters/index.ts";
import { builtIn } from "./families.ts";
import { ProtocolSeries } from "./protocol.ts";
import { RequestSeries } from "./requests.ts";
import { Instrument, Target, type OwnLabels } from "./target.ts";

/** What the series need to know besides the events. */
export interface SeriesSource {
  readonly nodes: readonly string[];
  readonly roles?: readonly string[] | undefined;
  readonly zones?: readonly string[] | undefined;
  /** Every endpoint after the nodes. The first `workloadClients` of them run the workload. */
  readonly clients: readonly string[];
  readonly workloadClients: number;
  readonly declared?: DeclaredMetrics | undefined;
  readonly refusals?: { readonly [reason: string]: unknown } | undefined;
  readonly ownOperations?: readonly string[] | undefined;
  readonly options?: { readonly [name: string]: unknown } | undefined;
  /** The name of a real system's exporter, such as "etcd", whose series are produced too. */
  readonly exporter?: string | undefined;
  /** Labels to add to the nodes and the exporter, or to replace. */
  readonly labels?: OwnLabels | undefined;
}

/** The instruments keep changing, so a listener copies the values that it keeps. */
export type ScrapeListener = (timeNs: number, instruments: readonly Instrument[]) => void;

/** A node's series that exist, at 0, as soon as it boots. */
const COUNTED_FROM_BOOT = ["served", "sent", "received", "inbox", "syncs", "diskErrors"] as const;

/** Scrapes at every multiple of the interval, after all events of that instant. */
export class Scraper implements TraceSink {
  readonly #intervalNs: number;
  readonly #listener: ScrapeListener;
  /** The number of nodes. Endpoints are numbered with the nodes first, so this number or a higher one is a client. */
  readonly #nodes: number;
  /** By endpoint number. A target stays "absent", and is not scraped, until it boots. Only some clients ever boot. */
  readonly #targets: readonly Target[];
  /** Two targets that are always scraped, for the series of all clients together and of the simulator. */
  readonly #clients = new Target({ job: "client", instance: "clients" });
  readonly #simulator = new Target({ job: "simulator", instance: "simulator" });
  /** Each target's `up` gauge, as Prometheus adds it: 1 if the scrape succeeded, and otherwise 0. */
  readonly #up = new Map<Target, Instrument>();
  /** By node: the messages in its inbox. */
  readonly #inboxes = new Map<number, Set<number>>();
  readonly #requests: RequestSeries;
  readonly #consensus: ConsensusSeries;
  readonly #protocol: ProtocolSeries;
  readonly #exported: ExportedSeries | undefined;
  /** The time of the next scrape. */
  #nextNs = 0;

  constructor(source: SeriesSource, intervalNs: number, listener: ScrapeListener) {
    const { nodes, roles = [], zones = [], clients, workloadClients } = source;
    const exporter = source.exporter === undefined ? undefined : exporters[source.exporter];
    const labelsOf = (node: string, index: number): OwnLabels => ({
      job: roles[index] || "node",
      instance: node,
      node,
      zone: zones[index] ?? "",
      ...exporter?.labelsOf(roles[index] ?? "", index),
      ...source.labels,
    });

    this.#intervalNs = intervalNs;
    this.#listener = listener;
    this.#nodes = nodes.length;
    this.#targets = [
      ...nodes.map((node, index) => new Target(labelsOf(node, index))),
      ...clients.slice(0, workloadClients).map((instance) => new Target({ job: "client", instance })),
    ];

    this.#requests = new RequestSeries(source, this.#clients);
    this.#consensus = new ConsensusSeries(this.#targets);
    this.#protocol = new ProtocolSeries(source.declared, this.#simulator, [...source.nodes, ...source.clients]);
    this.#exported = exporter && new ExportedSeries(exporter, source, this.#targets);
  }

  event(event: TraceEvent): void {
    while (this.#nextNs < event.time) this.#scrape();
    this.#exported?.event(event);

    const { kind } = event;
    if (kind === "invoke") return this.#requests.invoke(event);
    // These three end an operation. "info" means that its outcome is unknown.
    if (kind === "ok" || kind === "fail" || kind === "info") return this.#requests.complete(event);
    if (kind === "end") {
      if (this.#nextNs === event.time) this.#scrape();
      return;
    }

    const target = this.#targets[event.node];
    if (kind === "emit") {
      this.#requests.emit(event);
      const isScraped = target !== undefined && target.status !== "absent";
      this.#protocol.emit(event, isScraped ? target : this.#clients);
    }
    if (target === undefined) return;

    this.#followStatus(event, target);
    if (event.node < this.#nodes) this.#count(event, target);
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "change" || annotation.node >= this.#nodes) return;
    this.#consensus.change(annotation.node, annotation.change);
    this.#exported?.change(annotation.node, annotation.change);
  }

  #followStatus(event: TraceEvent, target: Target): void {
    switch (event.kind) {
      case "boot":
        target.status = "up";
        target.reset();
        target.of(builtIn.started).set(event.time / 1e9);
        if (event.node < this.#nodes) for (const name of COUNTED_FROM_BOOT) target.of(builtIn[name]);
        this.#inboxes.delete(event.node);
        return this.#protocol.boot(target);
      case "crash":
        // A node that leaves the cluster for good is traced as a crash with the reason `LEAVES`.
        target.status = event.reason === LEAVES ? "absent" : "down";
        return this.#protocol.crash(event);
      case "pause":
      case "resume":
        if (target.status !== "absent") target.status = event.kind === "pause" ? "down" : "up";
    }
  }

  /** Updates a node's built-in counters and its inbox. */
  #count(event: TraceEvent, target: Target): void {
    switch (event.kind) {
      case "send":
        return target.of(builtIn.sent).add(1);
      case "deliver":
        if (event.peer >= this.#nodes) target.of(builtIn.served).add(1);
        this.#inboxes.get(event.node)?.delete(event.message);
        return target.of(builtIn.received).add(1);
      case "drop":
        this.#inboxes.get(event.node)?.delete(event.message);
        return;
      // A message joins the inbox at "arrive", and leaves it at "deliver" or "drop".
      case "arrive": {
        const inbox = this.#inboxes.get(event.node) ?? new Set<number>();
        inbox.add(event.message);
        this.#inboxes.set(event.node, inbox);
        return;
      }
      case "synced":
        return target.of(builtIn.syncs).add(1);
      case "diskError":
        return target.of(builtIn.diskErrors).add(1);
      case "emit":
        return this.#consensus.emit(event);
    }
  }

  #scrape(): void {
    this.#consensus.collect();
    this.#exported?.collect(this.#nextNs);
    for (const [node, { size }] of this.#inboxes) this.#targets[node]?.of(builtIn.inbox).set(size);

    const instruments = [...this.#clients.instruments(), ...this.#simulator.instruments()];
    for (const target of [...this.#targets, ...(this.#exported?.targets ?? [])]) {
      if (target.status === "absent") continue;
      const up = getOrAdd(this.#up, target, () => new Instrument(builtIn.up, target.labels));

      // An exporter that runs beside a node still responds while the node is down.
      const sidecar = this.#exported?.sidecarOf(target);
      up.set(Number(target.status === "up" || sidecar !== undefined));
      instruments.push(up, ...(sidecar ?? []));
      if (target.status === "up") for (const instrument of target.instruments()) instruments.push(instrument);
    }

    this.#listener(this.#nextNs, instruments);
    this.#nextNs += this.#intervalNs;
  }
}
