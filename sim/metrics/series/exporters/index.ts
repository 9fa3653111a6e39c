/** The exporters that `monitoring.exporter` can name. */
import { etcd } from "./etcd.ts";
import type { Exporter } from "./exporter.ts";
import { kafka } from "./kafka.ts";
import { postgres } from "./postgres.ts";
import { redis } from "./redis.ts";

export const exporters: { readonly [name: string]: Exporter } = { etcd, kafka, postgres, redis };
