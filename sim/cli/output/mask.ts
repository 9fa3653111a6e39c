/** The mask through which the terminal writes. A command sets it, so that the program starts without loading it. */

export interface OutputMask {
  /** For text that people read. */
  readonly text: (text: string) => string;
  /** For text that may be JSON. */
  readonly data: (text: string) => string;
}

export const mask: OutputMask = { text: (text) => text, data: (text) => text };

export function setMask(given: OutputMask): void {
  Object.assign(mask, given);
}
