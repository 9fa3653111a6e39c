/** A container's `ulimits`. */

/** In the order of Linux's numbers. */
// oxfmt-ignore
export const RESOURCES = [
  "cpu", "fsize", "data", "stack", "core", "rss", "nproc", "nofile", "memlock", "as", "locks", "sigpending", "msgqueue",
  "nice", "rtprio", "rttime",
];

/** -1 is unlimited. */
export interface Limit {
  readonly soft: number;
  readonly hard: number;
}

export type Limits = { readonly [resource: string]: Limit };
