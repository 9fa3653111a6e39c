/** An image that cannot be used. The message says why, as a clause about the image. */
export class Refusal extends Error {}

/** Text from an image, which must not control the terminal or fill it. */
export const shown = (text: string): string => JSON.stringify(text.length > 200 ? `${text.slice(0, 200)}…` : text);
