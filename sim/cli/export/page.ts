/** The viewer as one self-contained file, with its style, its code, its worker's code and the run to simulate. */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { deflateRawSync } from "node:zlib";
import { carriedIds, type CarriedRun } from "../../../viz/model/navigation/carried.ts";
import { formatBytes, formatCount } from "../../explain/index.ts";
import { UsageError } from "../exit.ts";
import { viewerFolder } from "../../platform/package.node.ts";
import { withPolicy } from "../../../viz/policy.node.ts";
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { carried } from "../view/modules.ts";
import { pageViewer, type PageViewer } from "./viewer-files.ts";

/** Small enough for an email attachment or a chat message. */
const MOST_BYTES = 2_500_000;
/** A trace of this size compresses to about what a mail still accepts. */
const MOST_TRACE_BYTES = 50_000_000;

/** The tags with which the built page loads its code and style. An export replaces them with inline content. */
const SCRIPT = /<script type="module"[^>]* src="\.\/([^"]+)"><\/script>/;
const STYLE = /<link rel="stylesheet"[^>]* href="\.\/([^"]+)">/;

/**
 * What a page needs to simulate the run: its scenario, seed and user's modules, and the moment at which it opens.
 */
export function carriedRun({ scenario, module, model, invariants }: LoadedScenario, moment: string): CarriedRun {
  const byKind = { protocol: module, model, invariants };
  const modules = (["protocol", "model", "invariants"] as const).flatMap((kind) =>
    carried(kind, byKind[kind]?.bundled),
  );
  return { scenario: scenario.name, source: scenario.source, seed: scenario.world.seed, moment, modules };
}

/** The viewer's inline code and style, by the name of the bundled protocol whose source it includes. */
const viewerCache = new Map<string | undefined, PageViewer>();

/**
 * The page's HTML. It includes the source of the bundled `protocol`, unless that makes it too large. Throws a
 * UsageError if it is too large even without that.
 */
export function pageOf(run: CarriedRun, protocol?: string): string {
  const folder = viewerFolder();
  if (!viewerCache.has(protocol)) viewerCache.set(protocol, pageViewer(folder, protocol));
  const { elements, codeHash, styleHash } = viewerCache.get(protocol)!;
  const html = withRun(readFileSync(join(folder, "index.html"), "utf8"), run)
    .replace(STYLE, "")
    .replace(SCRIPT, "")
    .replace("</body>", () => `${elements}</body>`);
  const page = withPolicy(html, {
    "script-src": [codeHash],
    "style-src": [styleHash],
    "worker-src": ["blob:"],
  });
  const bytes = Buffer.byteLength(page);
  if (bytes < MOST_BYTES) return page;
  if (protocol !== undefined) return pageOf(run);
  throw new UsageError(
    `the page would be ${formatCount(bytes)} bytes, and the limit is ${formatCount(MOST_BYTES - 1)}`,
    `The scenario, its tables and its modules account for ${formatCount(runIn(run).length)} bytes, compressed. --to site has no limit.`,
  );
}

/** The same page with a recorded run's trace, given by its path or bytes. Throws a UsageError if it is too large. */
export function pageWithTrace(run: CarriedRun, trace: string | Uint8Array): string {
  const size = typeof trace === "string" ? statSync(trace).size : trace.length;
  if (size > MOST_TRACE_BYTES) {
    throw new UsageError(
      `the trace has ${formatBytes(size)}, and a page can hold at most ${formatBytes(MOST_TRACE_BYTES)}`,
      "--to site has no limit.",
    );
  }
  const page = pageOf(run);
  const end = page.lastIndexOf("</body>");
  const bytes = typeof trace === "string" ? readFileSync(trace) : trace;
  return page.slice(0, end) + carry(carriedIds.trace, bytes) + page.slice(end);
}

/** The viewer's page, which then opens on this run. */
export function withRun(page: string, run: CarriedRun): string {
  return page.replace("</body>", () => `${runIn(run)}</body>`);
}

const runIn = (run: CarriedRun): string => carry(carriedIds.run, JSON.stringify(run));

/** Embeds data as compressed base64url, which has no characters that HTML would interpret. */
function carry(id: string, text: string | Uint8Array): string {
  return `<script id="${id}" type="text/plain">${deflateRawSync(text, { level: 9 }).toString("base64url")}</script>\n`;
}
