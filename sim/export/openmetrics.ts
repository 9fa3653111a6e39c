/**
 * A run's time series as OpenMetrics text, which `promtool tsdb create-blocks-from openmetrics` loads into Prometheus.
 *
 * The trace is replayed through a scraper. A *family* is a metric's name and type. An *instrument* is one family with
 * one set of labels, and may have several series, as a histogram does. Its *track* is its samples over the whole run.
 */
import { getOrAdd } from "../data/maps.ts";
import { DEFAULT_SCRAPE_INTERVAL_NS } from "../metrics/alerts/config.ts";
import type { Family } from "../metrics/series/families.ts";
import { labelsOf, seriesKey } from "../metrics/series/labels.ts";
import { Scraper, type ScrapeListener, type SeriesSource } from "../metrics/series/scraper.ts";
import { Instrument } from "../metrics/series/target.ts";
import { seriesSourceOf } from "../observe/monitoring/monitor.ts";
import type { RunResult } from "../result/result.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { Trace } from "../trace/decode.ts";

export interface OpenMetricsOptions {
  /** The wall-clock time of virtual zero, in milliseconds since 1970. */
  readonly startMs: number;
  /** The trace's scenario. Without it, the protocol's own metrics are left out. */
  readonly scenario?: Scenario | undefined;
  /** Rounded up to whole milliseconds. The default is the scenario's scrape interval. */
  readonly intervalNs?: number | undefined;
  /** How many samples may be in memory at once. */
  readonly mostSamples?: number | undefined;
}

const NS_PER_MS = 1_000_000;
const MOST_SAMPLES = 1_000_000;
const CHUNK_CHARACTERS = 65_536;

/** One instrument over the whole run. */
interface Track {
  readonly instrument: Instrument;
  /** For each scrape that found it: the time in milliseconds, then its values. */
  rows: number[];
  /** The length of `rows` when it is complete. */
  size: number;
}

/** Reads the trace from its start, and calls the listener at each scrape. */
type ScrapeReplay = (listener: ScrapeListener) => void;

/**
 * Yields the text in chunks, and returns its counts. The format wants each series in one piece, but a trace is ordered
 * by time. So a run with more samples than fit in memory is read again for each batch of series.
 */
export function* openMetrics(
  trace: Trace,
  options: OpenMetricsOptions,
): Generator<string, { samples: number; series: number }> {
  const { startMs, mostSamples = MOST_SAMPLES } = options;
  const replay = replayOf(trace, options);
  const { tracks, isComplete } = listTracks(replay, mostSamples);

  const counts = { samples: 0, series: 0 };
  let family: Family | undefined;
  for (const batch of isComplete ? [tracks] : batches(tracks, mostSamples)) {
    if (!isComplete) loadSamples(batch, replay);
    for (const track of batch) {
      if (track.instrument.family !== family) {
        family = track.instrument.family;
        yield headerOf(family);
      }
      counts.samples += yield* linesOf(track, startMs);
      counts.series += track.instrument.series.length;
      track.rows = [];
    }
  }

  yield "# EOF\n";
  return counts;
}

function replayOf(trace: Trace, { scenario, intervalNs }: OpenMetricsOptions): ScrapeReplay {
  const { header } = trace;
  const source: SeriesSource = scenario
    ? seriesSourceOf(scenario)
    : { ...header, workloadClients: header.clients.length };
  const requestedNs = intervalNs ?? scenario?.monitoring?.scrapeIntervalNs ?? DEFAULT_SCRAPE_INTERVAL_NS;
  const stepNs = Math.ceil(requestedNs / NS_PER_MS) * NS_PER_MS;
  const groundTruth = groundTruthOf((trace.footer.result ?? {}) as Partial<RunResult>);

  return (listener) =>
    trace.forEach(
      new Scraper(source, stepNs, (timeNs, instruments) => listener(timeNs, [...instruments, ...groundTruth(timeNs)])),
    );
}

const gauge = (name: string, help: string): Family => ({ name, type: "gauge", help });
const FAULT = gauge("splitbrain_fault_active", "1 while an injected fault is active.");
const OUTAGE = gauge("splitbrain_outage", "1 during a user-visible outage.");
const ALERT = gauge("splitbrain_alert_firing", "1 while the alerting rule fires.");

/** Gauges for faults, outages and alerts, to plot next to the scraped series. Each is 1 during its spans. */
function groundTruthOf({ faults = [], alerts }: Partial<RunResult>): (timeNs: number) => Instrument[] {
  type Span = { readonly fromNs: number; readonly untilNs: number | null };
  const gaugeOver = (family: Family, labels: { readonly [name: string]: string }, spans: readonly Span[]) => ({
    instrument: new Instrument(family, labelsOf(Object.entries(labels))),
    spans,
  });

  // `did` is false for a fault that had no effect.
  const active = faults.filter(({ did, fault }) => did && fault !== "heal");
  const firing = (alerts?.fired ?? []).map(({ name, firedNs, resolvedNs }) => ({
    name,
    fromNs: firedNs,
    untilNs: resolvedNs,
  }));
  const faultNames = [...new Set(active.map(({ name }) => name))];
  const faultGauges = faultNames.map((fault) => {
    const spans = active.filter(({ name }) => name === fault);
    return gaugeOver(FAULT, { fault }, spans);
  });
  const outageGauges = alerts === undefined ? [] : [gaugeOver(OUTAGE, {}, alerts.outages)];
  const alertGauges = (alerts?.rules ?? []).map((alertname) => {
    const spans = firing.filter(({ name }) => name === alertname);
    return gaugeOver(ALERT, { alertname }, spans);
  });
  const gauges = [...faultGauges, ...outageGauges, ...alertGauges];

  return (timeNs) =>
    gauges.map(({ instrument, spans }) => {
      const isActive = spans.some(({ fromNs, untilNs }) => fromNs <= timeNs && timeNs < (untilNs ?? Infinity));
      instrument.set(Number(isActive));
      return instrument;
    });
}

/** Identifies a track. A node's restart creates new instruments, which continue the tracks with the same keys. */
const keyOf = ({ series }: Instrument): string => seriesKey(series[0]!);

/**
 * Lists the tracks, sorted by family. With `isComplete`, all samples fit in memory and the tracks already have them.
 */
function listTracks(replay: ScrapeReplay, mostSamples: number): { tracks: Track[]; isComplete: boolean } {
  const tracks = new Map<string, Track>();
  let size = 0;
  replay((timeNs, instruments) => {
    for (const instrument of instruments) {
      const track = getOrAdd(tracks, keyOf(instrument), () => ({ instrument, rows: [], size: 0 }));
      track.size += instrument.values.length + 1;
      size += instrument.values.length + 1;
      if (size <= mostSamples) track.rows.push(timeNs / NS_PER_MS, ...instrument.values);
      else if (track.rows.length > 0) track.rows = [];
    }
  });

  const order = ({ instrument }: Track): string => `${instrument.family.name} ${keyOf(instrument)}`;
  return {
    tracks: [...tracks.values()].sort((a, b) => (order(a) < order(b) ? -1 : 1)),
    isComplete: size <= mostSamples,
  };
}

/** Splits the tracks, in order, into batches that fit in memory. A track that is too large is a batch by itself. */
function batches(tracks: readonly Track[], mostSamples: number): Track[][] {
  const result: Track[][] = [];
  let size = Infinity; // So that the first track starts a batch.
  for (const track of tracks) {
    if (size + track.size > mostSamples) {
      result.push([]);
      size = 0;
    }
    result.at(-1)!.push(track);
    size += track.size;
  }
  return result;
}

function loadSamples(batch: readonly Track[], replay: ScrapeReplay): void {
  const tracksByKey = new Map(batch.map((track) => [keyOf(track.instrument), track]));
  for (const track of batch) track.rows = [];
  replay((timeNs, instruments) => {
    for (const instrument of instruments) {
      tracksByKey.get(keyOf(instrument))?.rows.push(timeNs / NS_PER_MS, ...instrument.values);
    }
  });
}

function headerOf({ name, type, help }: Family): string {
  return `# TYPE ${name} ${type}\n# HELP ${name} ${help.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n")}\n`;
}

/** Yields a track's lines in chunks. Returns the number of samples. */
function* linesOf({ instrument, rows }: Track, startMs: number): Generator<string, number> {
  const keys = instrument.series.map(seriesKey);
  // The value of an `isInstant` metric is a virtual time, such as a process's start, so it is shifted to the wall
  // clock.
  const offset = instrument.family.isInstant ? startMs / 1000 : 0;

  let chunk = "";
  for (let row = 0; row < rows.length; row += keys.length + 1) {
    const timestamp = timestampOf(startMs + rows[row]!);
    for (const [at, key] of keys.entries()) chunk += `${key} ${rows[row + 1 + at]! + offset} ${timestamp}\n`;
    if (chunk.length < CHUNK_CHARACTERS) continue;
    yield chunk;
    chunk = "";
  }
  yield chunk;
  return (rows.length / (keys.length + 1)) * keys.length;
}

/**
 * A timestamp in seconds. Prometheus multiplies it by 1000 and truncates, which in floating point turns 1.001 into
 * 1000 ms. Such a value gets an extra tenth of a millisecond.
 */
function timestampOf(ms: number): string {
  const seconds = ms / 1000;
  return Math.trunc(seconds * 1000) === ms ? String(seconds) : ((ms + 0.1) / 1000).toFixed(4);
}
