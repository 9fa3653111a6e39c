/** Builds the static site: VitePress renders the manual, and the built viewer becomes the playground. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "vitepress";
import { brokenLinks } from "./links.node.ts";
import { llmsText } from "./llms.ts";
import { readManual, type Manual } from "./manual.node.ts";
import { EMBEDDED, PLAYGROUND } from "./paths.ts";
import { sidebarOf } from "./sidebar.ts";
import { unpackWorker } from "../packedWorker.node.ts";

/** Returns the errors. An earlier site in `out` is replaced only if there are none. */
export async function buildSite(root: string, source: string, out: string): Promise<string[]> {
  if (existsSync(out) && readdirSync(out).length > 0 && !existsSync(join(out, PLAYGROUND))) {
    return [`${out} already exists and is not a built site`];
  }
  if (!existsSync(join(root, ".dist/viewer"))) return ["the viewer is not built; use `npm run site`"];
  // Inside the checkout, because the rendered pages import Vue from its node_modules.
  const work = mkdtempSync(join(root, ".dist/.site-"));
  const built = join(work, ".built");
  try {
    const manual = readManual(source);
    stage(root, manual, work);
    await build(work, { outDir: built });
    addPlayground(root, built);
    writeFiles(built, [...manual.pages, ["llms.txt", llmsText(manual.pages)]]);
    const broken = brokenLinks(built);
    if (broken.length > 0) return broken;
    rmSync(out, { recursive: true, force: true });
    cpSync(built, out, { recursive: true });
    return [];
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** Writes a VitePress project, so that its temporary files stay out of the source folders. */
function stage(root: string, { pages, files, scenarios }: Manual, work: string): void {
  const here = (name: string): string => JSON.stringify(join(root, "viz/site", name));
  const logo = readFileSync(join(root, "viz/site/logo.svg"));
  const icon = `data:image/svg+xml;base64,${logo.toString("base64")}`;
  const settings = JSON.stringify({ icon, sidebar: sidebarOf(pages), scenarios, staged: [...files.keys()] });
  const project = {
    ".vitepress/config.ts": `import { siteConfig } from ${here("config.ts")};\nexport default siteConfig(${settings});`,
    ".vitepress/theme/index.js": `export { default } from "vitepress/theme-without-fonts";\nimport ${here("theme.css")};`,
    "public/logo.svg": logo,
  };
  writeFiles(work, [...files, ...Object.entries(project)]);
}

function writeFiles(folder: string, files: readonly (readonly [string, string | Uint8Array])[]): void {
  for (const [path, content] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
}

/** Only this copy of the viewer has a manual next to it, so only this copy gets the link (see `manualLink`). */
function addPlayground(root: string, site: string): void {
  const page = join(site, PLAYGROUND);
  cpSync(join(root, ".dist/viewer"), dirname(page), { recursive: true });
  unpackWorker(dirname(page));
  const html = readFileSync(page, "utf8");
  writeFileSync(page, html.replace("</head>", '<link rel="help" href="../index.html" /></head>'));
  // The home page has its own header, and one button. The viewer's security policy forbids inline styles.
  writeFiles(site, [
    [EMBEDDED, html.replace("</head>", '<link rel="stylesheet" href="embedded.css" /></head>')],
    [EMBEDDED.replace(".html", ".css"), ".live .live-head { display: none }"],
  ]);
}
