import { isMap } from "yaml";
import type { Reader } from "../reading/reader.ts";

/** Whether a service with several instances has this name. It reads the document, because `services` may come later. */
export function namesService(name: string, reader: Reader): boolean {
  const { document } = reader;
  const services = isMap(document.root) ? document.resolve(document.root.get("services", true)) : undefined;
  const service = isMap(services) ? document.resolve(services.get(name, true)) : undefined;
  return isMap(service) && Number(service.get("count") ?? 1) > 1;
}
