/**
 * A copy of a trace of services without its secrets. One pass finds them, and a second writes the copy. The copy has
 * the run's digest, and the scenario as it was, so the run can be repeated from it.
 */
import { concatBytes } from "../../data/bytes.ts";
import { rewriteDescription } from "../../scenario/services/secrets.ts";
import type { Trace } from "../../trace/decode.ts";
import { TraceEncoder } from "../../trace/encode.ts";
import { TraceEvent, type TraceHeader, type TraceSink } from "../../trace/event.ts";
import { SERVICES } from "../../trace/service-names.ts";
import { isSegment, type Segment } from "../../wire/segments.ts";
import { rewriteData, rewriteName, Secrets, type Rewrite } from "./secrets.ts";
import { isHttp2, rewriteStream } from "./streams.ts";

/** By connection and direction, the bytes of each segment by its number. A secret may span two segments. */
type Streams = Map<string, Map<number, string>>;

/** Undefined unless the event sends a TCP segment with data. */
function segmentOf({ kind, node, incarnation, peer, data }: TraceEvent) {
  if (kind !== "send" || !isSegment(data) || data.seq === undefined) return undefined;
  if (data.text === undefined && data.base64 === undefined) return undefined;
  return { stream: [node, incarnation, peer, data.id, data.port, data.fromPort].join(), seq: data.seq, data };
}

const withBytes = (segment: Segment, bytes: string): Segment =>
  segment.text === undefined ? { ...segment, base64: btoa(bytes) } : { ...segment, text: bytes };

function streamsOf(trace: Trace): Streams {
  const streams: Streams = new Map();
  trace.forEach({
    event(event) {
      const segment = segmentOf(event);
      if (segment === undefined) return;
      const { stream, seq, data } = segment;
      if (!streams.has(stream)) streams.set(stream, new Map());
      streams.get(stream)!.set(seq, data.text ?? atob(data.base64!));
    },
  });
  return streams;
}

function rewriteSegments(segments: Map<number, string>, rewrite: Rewrite): void {
  const bytes = rewriteStream([...segments.values()].join(""), rewrite);
  let at = 0;
  for (const [seq, { length }] of segments) {
    segments.set(seq, bytes.slice(at, at + length));
    at += length;
  }
}

/** Gives the sink the trace's events and annotations, with every text rewritten. */
function rewriteRecords(trace: Trace, rewrite: Rewrite, sink?: TraceSink): void {
  const streams = streamsOf(trace);
  for (const segments of streams.values()) rewriteSegments(segments, rewrite);

  const copy = new TraceEvent();
  trace.forEach({
    event(event) {
      const segment = segmentOf(event);
      const data = segment
        ? withBytes(segment.data, streams.get(segment.stream)!.get(segment.seq)!)
        : rewriteData(event.data, rewrite);
      const texts = { name: rewriteName(event.name, rewrite), reason: rewriteName(event.reason, rewrite) };
      Object.assign(copy, event, texts, { key: rewrite(event.key), data });
      sink?.event(copy);
    },
    annotation(annotation) {
      const rewritten = rewriteData(annotation, rewrite);
      sink?.annotation?.(rewritten);
    },
  });
}

export function learnFromTrace(secrets: Secrets, trace: Trace): void {
  secrets.addScenario(trace.header.source);
  secrets.lookFor(trace.header.secrets ?? []);
  rewriteRecords(trace, secrets.learn);
  rewriteData([trace.footer.result, trace.footer.story], secrets.learn);
}

/** A connection's credentials come early, and each segment of this much is searched together with those before it. */
const STREAM_START_BYTES = 4096;

/** Learns the credentials of a run while it happens, for the lines that are printed meanwhile. */
export function learningSink({ learn }: Secrets): TraceSink {
  const starts = new Map<string, { readonly seq: number; readonly bytes: string }>();
  return {
    event(event) {
      const segment = segmentOf(event);
      if (segment === undefined) return;
      const { stream, seq, data } = segment;
      const start = starts.get(stream);
      if (start !== undefined && seq <= start.seq) return;

      // A header of HTTP/2 cannot be decoded without the start of its connection.
      const bytes = (start?.bytes ?? "") + (data.text ?? atob(data.base64!));
      rewriteStream(bytes, learn);
      if (isHttp2(bytes) && bytes.length < STREAM_START_BYTES) starts.set(stream, { seq, bytes });
      else starts.delete(stream);
    },
    annotation: (annotation) => void rewriteData(annotation, learn),
  };
}

function maskedHeader(header: TraceHeader, { mask }: Secrets): TraceHeader {
  const { source, undrawn, experiment } = header;
  return {
    ...header,
    source: rewriteDescription(source, mask),
    ...(undrawn !== undefined && { undrawn: rewriteDescription(undrawn, mask) }),
    ...(experiment !== undefined && { experiment: rewriteDescription(experiment, mask) }),
    // A weak password could be guessed from its fingerprint.
    secrets: [],
    isMasked: true,
  };
}

/** Undefined if the trace can be shared as it is. `known` are secrets of which it may have no fingerprints. */
export function maskedTrace(trace: Trace, known: readonly string[] = []): Uint8Array | undefined {
  const { header, footer } = trace;
  if (header.protocol !== SERVICES) return undefined;
  const secrets = new Secrets([header.scenario, ...header.nodes, ...header.clients], known);
  learnFromTrace(secrets, trace);
  if (secrets.isEmpty && !header.secrets?.length) return undefined;

  const pieces: Uint8Array[] = [];
  const encoder = new TraceEncoder(maskedHeader(header, secrets), (bytes) => pieces.push(bytes));
  rewriteRecords(trace, secrets.mask, encoder);
  const [result, story] = rewriteData([footer.result, footer.story], secrets.mask);
  encoder.finish(result, footer.complete, story, footer.digest);
  return concatBytes(pieces);
}
