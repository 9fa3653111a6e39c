/** `view --screenshot`: takes a picture of the replay in a headless browser. */
import type { Page } from "playwright-core";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { requireWritable, writeWhole } from "../../app/files/output.node.ts";
import { findChromium } from "./chromium.ts";
import { maskedTrace } from "../../app/secrets/trace.ts";
import { openTraceFile } from "../../trace/file.node.ts";
import { withTemporaryTrace } from "../../app/files/temporary-trace.node.ts";

const ANOTHER_FILE = "Choose another file for --screenshot.";

export interface Picture {
  readonly file: string;
  readonly type: "png" | "jpeg";
  readonly width: number;
  readonly height: number;
  readonly theme: "light" | "dark";
  /** The path of the browser's executable. */
  readonly browser: string;
}

/** The screenshot that the command line asks for, if any. Throws a UsageError if it cannot be taken. */
export function pictureOf(args: Args): Picture | undefined {
  const file = args.text("screenshot");
  const useless = (file === undefined ? ["size", "theme"] : ["port", "open", "no-open"]).find((option) =>
    args.isGiven(option),
  );
  if (useless !== undefined) {
    throw new UsageError(`--${useless} cannot be used ${file === undefined ? "without" : "with"} --screenshot`);
  }
  if (file === undefined) return undefined;
  const ending = /\.(png|jpe?g)$/i.exec(file)?.[1]?.toLowerCase();
  if (ending === undefined) throw new UsageError(`--screenshot takes the name of a .png or .jpg file, not '${file}'`);
  requireWritable(file, "the screenshot", ANOTHER_FILE);
  const browser = findChromium();
  if (browser === undefined) {
    throw new UsageError(
      "--screenshot needs Chromium or Chrome, and neither was found",
      "Install one, or set CHROME_PATH to its executable.",
    );
  }
  return {
    file,
    type: ending === "png" ? "png" : "jpeg",
    ...sizeOf(args.text("size") ?? "1440x900"),
    theme: args.text("theme") === "dark" ? "dark" : "light",
    browser,
  };
}

function sizeOf(text: string): Pick<Picture, "width" | "height"> {
  const [, width, height] = (/^(\d{3,4})x(\d{3,4})$/.exec(text) ?? []).map(Number);
  if (width !== undefined && height !== undefined && width >= 320 && height >= 240) return { width, height };
  throw new UsageError(
    `--size takes a width and a height in pixels, from 320x240 to 9999x9999, not '${text}'`,
    "For example: --size 1440x900",
  );
}

/** How long a replay may take to open. */
const OPEN_TIMEOUT_MS = 300_000;

/** Opens the URL, waits until the page is stable, and writes the picture. Throws a UsageError if that fails. */
export async function takePicture(
  url: string,
  { file, type, width, height, theme, browser: program }: Picture,
): Promise<string> {
  const { chromium } = await import("playwright-core");
  const browser = await chromium.launch({ executablePath: program, handleSIGINT: false }).catch((error: Error) => {
    throw new UsageError(
      `cannot start the browser ${program}: ${error.message.split("\n")[0] as string}`,
      "Set CHROME_PATH to use another browser.",
    );
  });
  try {
    const page = await browser.newPage({ viewport: { width, height }, colorScheme: theme });
    page.setDefaultTimeout(OPEN_TIMEOUT_MS);
    await page.goto(url);
    await page.waitForSelector(".viewer:not([aria-busy]) .event-sentence, .callout[role=alert]", { state: "attached" });
    const complaint = await page.evaluate(`document.querySelector(".callout[role=alert]")?.textContent`);
    if (typeof complaint === "string") throw new UsageError(`the replay failed to open: ${complaint}`);
    return writeWhole(file, await stableScreenshot(page, type), "the screenshot", ANOTHER_FILE);
  } finally {
    await browser.close();
  }
}

/** A picture is made for sharing, so it shows a copy of the trace without secrets. */
export function withShownTrace(path: string, args: Args, use: (path: string) => Promise<string>): Promise<string> {
  const { trace, close } = openTraceFile(path, { mayBeCut: true });
  try {
    const masked = args.flag("show-secrets") ? undefined : maskedTrace(trace);
    return masked === undefined ? use(path) : withTemporaryTrace(masked, use);
  } finally {
    close();
  }
}

const MAX_TRIES = 50;

/** Takes screenshots until two in a row are equal, because panels are redrawn as the worker's data arrives. */
async function stableScreenshot(page: Page, type: Picture["type"]): Promise<Buffer> {
  let last = await page.screenshot({ type });
  for (let tries = 0; tries < MAX_TRIES; tries += 1) {
    await page.waitForTimeout(150);
    const next = await page.screenshot({ type });
    if (next.equals(last)) break;
    last = next;
  }
  return last;
}
