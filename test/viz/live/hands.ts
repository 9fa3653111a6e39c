/** Operates the live page as a user does. */
import type { Locator, Page } from "playwright-core";
import { drawn } from "../idle.ts";
import { FIRST_VISIT } from "../layout/panes.ts";

/** With reduced motion a session starts paused, so time passes only when a test skips ahead. */
export const LAPTOP = { ...FIRST_VISIT, reducedMotion: "reduce" } as const;
export const PHONE = { ...LAPTOP, viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true } as const;

export async function open(page: Page, url: string): Promise<void> {
  await page.goto(url);
  await ready(page);
}

export async function ready(page: Page): Promise<void> {
  await page.waitForSelector(".live-disc[aria-label]");
  await drawn(page);
}

export const node = (page: Page, name: string): Locator => page.locator(`.live-disc[aria-label^="${name}"]`).first();

export async function press(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name, exact: true }).last().click();
  await drawn(page);
}

export async function at(page: Page, name: string, choice: string): Promise<void> {
  await node(page, name).click();
  await press(page, choice);
}

export async function skip(page: Page, times = 1): Promise<void> {
  for (let count = 0; count < times; count += 1) await press(page, "Skip 500ms");
}

export async function withRole(page: Page, role: string): Promise<string[]> {
  const found = page.locator(".live-side").first().locator(`.live-disc[aria-label*=", ${role}"]`);
  return found.evaluateAll((all) => all.map(({ ariaLabel }) => ariaLabel!.split(",")[0]!));
}

/** Without `onto`, into a corner of the stage. */
export async function drag(page: Page, name: string, onto?: string): Promise<void> {
  const { x, y } = (await (onto === undefined ? page.locator(".live-stage").first() : node(page, onto)).boundingBox())!;
  await node(page, name).hover();
  await page.mouse.down();
  await page.mouse.move(x + 20, y + 20, { steps: 2 });
  await page.mouse.up();
  await drawn(page);
}

/** What each side's client got from the latest operation. */
export const results = (page: Page): Promise<string[]> =>
  page.locator(".live-steps li:has(.live-result)").last().locator(".live-result").allTextContents();
