/** What `view --watch` adds to the viewer: a script that reloads the page after each run. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export interface WatchStatus {
  /** Changes with each new trace. */
  revision: number;
  /** The latest run did not produce a trace. */
  isStale: boolean;
}

const SCRIPT = `
const shown = Number(new URL(import.meta.url).searchParams.get("revision"));
const banner = document.createElement("p");
banner.role = "alert";
banner.textContent = "The scenario has an error, so this replay is out of date. See the terminal.";
banner.style.cssText =
  "position:fixed;inset:auto 0 0;z-index:999;margin:0;padding:8px;text-align:center;background:#a3231b;color:#fff";
for (;;) {
  await new Promise((resolve) => setTimeout(resolve, 250));
  if (document.hidden) continue;
  const status = await fetch("./watch.json").then((response) => response.json()).catch(() => undefined);
  // With a query, the page shows something other than the served trace.
  const showsTrace = status !== undefined && location.search === "";
  if (!showsTrace || !status.isStale) banner.remove();
  else if (!banner.isConnected) document.body.append(banner);
  if (showsTrace && status.revision !== shown) break;
}
// An event's number means nothing in another run.
history.replaceState(null, "", location.href.replace(/(?<=[#&])e=[0-9]+&?/, ""));
location.reload();
`;

/** The response to a path; undefined if watching does not change it. */
export function watchedText(path: string, viewer: string, status: WatchStatus): string | undefined {
  if (path === "/watch.json") return JSON.stringify(status);
  if (path === "/watch.js") return SCRIPT;
  if (path !== "/index.html") return undefined;
  const script = `<script type="module" src="./watch.js?revision=${status.revision}"></script>`;
  return readFileSync(join(viewer, path), "utf8").replace("</body>", `${script}</body>`);
}
