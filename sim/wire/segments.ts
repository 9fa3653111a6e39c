/** HTTP messages and the other TCP segments of a service in words. */
import { countOf } from "../text/units.ts";
import { abridge, isBinary, utf8 } from "./bytes.ts";

export interface Segment {
  readonly port: number;
  readonly fromPort: number;
  /** The connection. */
  readonly id: number;
  readonly seq?: number;
  readonly text?: string;
  readonly base64?: string;
}

const MAX_BODY = 80;

const controls: { readonly [type: string]: (segment: Segment) => string } = {
  SYN: ({ port }) => `SYN: connects to port ${port}`,
  "SYN-ACK": ({ fromPort }) => `SYN-ACK: accepts a connection on port ${fromPort}`,
  ACK: () => "ACK",
  FIN: () => "FIN: closes the connection",
  RST: () => "RST: resets the connection",
};

export const controlTypes: readonly string[] = Object.keys(controls);

/** A protocol may also have a message named `ACK`, so the fields decide. */
export function isSegment(data: unknown): data is Segment {
  const { port, fromPort, text, base64 } = Object(data) as Partial<Segment>;
  return typeof port === "number" && typeof fromPort === "number" && typeof (text ?? base64 ?? "") === "string";
}

/** The payload as text; undefined if it is binary. */
export function payloadText({ text, base64 = "" }: Pick<Segment, "text" | "base64">): string | undefined {
  const decoded = text ?? utf8(atob(base64));
  return isBinary(decoded) ? undefined : decoded;
}

export function describePayload(payload: Pick<Segment, "text" | "base64">): string {
  const text = payloadText(payload);
  return text === undefined ? countOf(atob(payload.base64 ?? "").length, "byte") : abridge(text, MAX_BODY);
}

/** A binary payload shows the words in it: `23 bytes: orders paid`. */
export function describeData(payload: Pick<Segment, "text" | "base64">): string {
  const text = describePayload(payload);
  if (payloadText(payload) !== undefined) return text;
  const words = atob(payload.base64 ?? "")
    .slice(0, 8 * MAX_BODY)
    .match(/[ -~]{4,}/g);
  return words === null ? text : `${text}: ${abridge(words.join(" "), MAX_BODY)}`;
}

/** The first line of an HTTP message, and its body. */
export function describeHttp({ text, base64 = "" }: Pick<Segment, "text" | "base64">): string {
  const bytes = text ?? atob(base64);
  const line = (/^[^\r]*/.exec(bytes)?.[0] ?? "").replace(/ ?HTTP\/1\.\d ?/, "");
  const headerEnd = bytes.indexOf("\r\n\r\n");
  const body = headerEnd < 0 ? "" : bytes.slice(headerEnd + 4).replace(/^[\da-f]+\r\n|\r\n(0\r\n\r\n)?$/g, "");
  const shown = isBinary(utf8(body)) ? `(${countOf(body.length, "byte")})` : abridge(utf8(body), MAX_BODY);
  return `${line} ${shown}`.trim();
}

/** Undefined for any other message. */
export function describeSegment(type: string, data: unknown): string | undefined {
  if (!isSegment(data)) return undefined;
  if (type === "HTTP" || type === "HTTPResponse") return `${type} ${describeHttp(data)}`;
  if (type === "TCP" || type === "UDP") return `${type} ${describeData(data)}`;
  return Object.hasOwn(controls, type) ? controls[type]!(data) : undefined;
}
