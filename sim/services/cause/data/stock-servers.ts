/**
 * Leaves the file operations of stock (off-the-shelf) databases and brokers out of a failure's explanation. Such a
 * server keeps its own files consistent, so they are no part of the cause.
 */
import type { Work } from "../../../explain/data/exchange.ts";
import type { Deployment, ServiceConfig } from "../../../scenario/services/config.ts";

/** The names of their images and programs. */
const STOCK =
  /^(postgres(ql)?|postgis|pgvector|timescaledb(-ha)?|(redis|redis-stack|valkey|rabbitmq|nats)(-server)?|(mysql|mariadb|mongo)d?|mongodb|percona|(cp-)?kafka)$/;

function isStock({ container, spec }: ServiceConfig): boolean {
  const [program] = String(container?.command ?? spec)
    .replace(/^exec /, "")
    .split(/[ ,]/);
  const image = container?.build === undefined ? container?.image : undefined;
  // `docker.io/library/postgres:16` becomes `postgres`.
  return [program, image].some((path = "") => STOCK.test(path.replace(/.*\//, "").replace(/[:@].*/, "")));
}

export const stockInstances = (deployment: Deployment | undefined): string[] =>
  deployment?.services.filter(isStock).flatMap(({ instances }) => instances) ?? [];

/**
 * Removes those operations in place. Any node that answers SQL or MongoDB's commands counts as such a server, because
 * an image that is built from a database's has another name.
 */
export function dropFilesOfServers(works: readonly Work[], stockNodes: readonly number[]): void {
  const queries = works
    .flatMap(({ exchanges }) => exchanges)
    .filter(({ protocol }) => protocol === "sql" || protocol === "mongodb");
  const servers = new Set([...stockNodes, ...queries.map(({ server }) => server)]);
  for (const { exchanges } of works) {
    for (const step of exchanges.splice(0)) {
      if (step.protocol !== "file" || !servers.has(step.client)) exchanges.push(step);
    }
  }
}
