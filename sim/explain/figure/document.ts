/** Wraps what a canvas has drawn into an SVG document. */
import { escapeXml, type Canvas } from "./canvas.ts";

/** In CSS pixels, of which an inch has 96. */
export const WIDTH = { least: 288, usual: 672, most: 3840 };

const FONT = "Inter, 'Segoe UI', Roboto, Helvetica, Arial, sans-serif";

export function documentOf(canvas: Canvas, width: number, title: string, description: string[]): string {
  canvas.y += 8;
  const size = `width="${width}" height="${canvas.y}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} viewBox="0 0 ${width} ${canvas.y}" role="img" font-family="${FONT}">`,
    `<title>${escapeXml(title)}</title><desc>${escapeXml(description.join(" ").trim())}</desc>`,
    `<rect ${size} fill="${canvas.colour("panel")}"/>`,
    canvas.markup,
    "</svg>\n",
  ].join("\n");
}
