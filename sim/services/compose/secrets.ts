/** The values of a Compose service that no shared file may show. */
import { builtin } from "../../platform/machine.ts";
import { isFile } from "./files.ts";
import type { Grant } from "./long-form.ts";
import { envFileVariables, type Project, type Service } from "./project.ts";
import { fieldsOf, listOf, textOf } from "./values.ts";

function contentOf({ source }: Grant, service: Service, project: Project): string {
  const { file, content, environment } = fieldsOf(fieldsOf(project.definitions["secrets"])[source]);
  const text = textOf(content) ?? (environment === undefined ? undefined : service.variables[String(environment)]);
  const path = textOf(file);
  return text ?? (path !== undefined && isFile(path) ? builtin("fs").readFileSync(path, "utf8") : "");
}

/** Those of `.env`, which `environment` may copy, of `env_file` and of `secrets`. */
export const secretsOfService = (service: Service, project: Project): string[] => [
  ...Object.values(service.variables),
  ...Object.values(envFileVariables(service)),
  ...(listOf(service.fields["secrets"]) as Grant[]).map((grant) => contentOf(grant, service, project)),
];
