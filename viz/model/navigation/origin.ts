import { fromLink, toLink } from "../../../sim/scenario/versions/release.ts";

/**
 * The run that a URL asks for. A bundled scenario is named in the query. Any other is compressed into the fragment,
 * which never leaves the browser.
 */
export type Wanted =
  | WantedScenario
  /** Every cell of that scenario's experiment. */
  | { readonly type: "experiment"; readonly of: WantedScenario }
  /** A file that the user opened. It is gone after a reload. */
  | { readonly type: "file"; readonly name: string }
  | { readonly type: "list" }
  /** The trace that is served beside the page, if there is one. */
  | { readonly type: "trace" };

export type WantedScenario =
  | { readonly type: "bundled"; readonly id: string; readonly seed: number | undefined }
  | {
      readonly type: "scenario";
      readonly packed: string;
      readonly seed: number | undefined;
      /** The virtual time at which the replay opens. */
      readonly atNs?: number | undefined;
      /** If What if has lengthened its workload: when that ended before. A comparison's figures end there. */
      readonly originalUntilNs?: number | undefined;
    };

const sweptIf = (parts: URLSearchParams, of: WantedScenario): Wanted =>
  parts.has("sweep") ? { type: "experiment", of } : of;

export function wantedBy({ search, hash }: Pick<Location, "search" | "hash">): Wanted {
  const [query, fragment] = [new URLSearchParams(search), new URLSearchParams(hash.slice(1))];
  const packed = fragment.get("run");
  if (packed !== null) {
    const originalUntilNs = wholeNumberIn(fragment, "original");
    return sweptIf(fragment, { type: "scenario", packed, seed: wholeNumberIn(fragment, "seed"), originalUntilNs });
  }

  const parts = ["scenario", "file", "scenarios"].some((name) => fragment.has(name)) ? fragment : query;
  const id = parts.get("scenario");
  if (id !== null) return sweptIf(parts, { type: "bundled", id, seed: wholeNumberIn(parts, "seed") });
  const name = parts.get("file");
  return name !== null ? { type: "file", name } : { type: parts.has("scenarios") ? "list" : "trace" };
}

/** The address of a run: what {@link wantedBy} understands. */
export function addressOf(wanted: Wanted): string {
  const seed = "seed" in wanted && wanted.seed !== undefined ? `&seed=${wanted.seed}` : "";
  switch (wanted.type) {
    case "bundled":
      return `?scenario=${encodeURIComponent(wanted.id).replaceAll("%2F", "/")}${seed}`;
    case "scenario": {
      const original = wanted.originalUntilNs === undefined ? "" : `&original=${wanted.originalUntilNs}`;
      const time = wanted.atNs === undefined ? "" : `&t=${wanted.atNs}`;
      return `?run#run=${wanted.packed}${seed}${original}${time}`;
    }
    case "experiment":
      return `${addressOf(wanted.of)}&sweep`;
    case "file":
      return `?file=${encodeURIComponent(wanted.name)}`;
    case "list":
      return "?scenarios";
    case "trace":
      return "?";
  }
}

/** The same URL as a fragment, because a page that is opened from a file may change only its fragment. */
export function inFragment(address: string): string {
  return `#${address.replace(/^\?(run#)?/, "").replace("#", "&")}`;
}

function wholeNumberIn(parts: URLSearchParams, name: string): number | undefined {
  const text = parts.get(name);
  return text !== null && /^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
}

/** Compresses a text, and encodes it as base64url. */
export async function pack(text: string): Promise<string> {
  const bytes = await through(new TextEncoder().encode(text), new CompressionStream("deflate-raw"));
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replace(/=+$/, "");
}

/** Reverses {@link pack}. Returns undefined if the text is damaged, as when a mail program has cut the link. */
export async function unpack(packed: string): Promise<string | undefined> {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(await unpackBytes(packed, MOST_BYTES));
  } catch {
    return undefined;
  }
}

export const packScenario = (text: string): Promise<string> => pack(toLink(text));

export const unpackScenario = (packed: string): Promise<string | undefined> =>
  unpack(packed).then((text) => text && fromLink(text));

/** Throws if the text is damaged, or expands to more than `mostBytes`. */
export async function unpackBytes(packed: string, mostBytes: number): Promise<Uint8Array<ArrayBuffer>> {
  const letters = atob(packed.replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = new Uint8Array(letters.length).map((_, at) => letters.charCodeAt(at));
  return through(bytes, new DecompressionStream("deflate-raw"), mostBytes);
}

/** The limit on the unpacked size, far above any scenario. A short link could otherwise expand without bound. */
const MOST_BYTES = 8_000_000;

async function through(
  bytes: Uint8Array<ArrayBuffer>,
  stream: CompressionStream | DecompressionStream,
  mostBytes = MOST_BYTES,
): Promise<Uint8Array<ArrayBuffer>> {
  const parts: Uint8Array<ArrayBuffer>[] = [];
  let size = 0;
  for (const reader = new Blob([bytes]).stream().pipeThrough(stream).getReader(); ;) {
    const { done, value } = await reader.read();
    if (done) return new Uint8Array(await new Blob(parts).arrayBuffer());
    parts.push(value);
    if ((size += value.length) > mostBytes) throw new RangeError("more than any scenario");
  }
}
