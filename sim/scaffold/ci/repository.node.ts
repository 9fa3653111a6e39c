/** GitHub reads workflows only at the root of a repository, so that of a project in a subfolder goes there. */
import { existsSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { parseDocument, visit } from "yaml";

interface WorkflowFile {
  /** From the project's folder. */
  readonly name: string;
  readonly text: string;
}

/** The nearest folder, from this one upwards, that has `.git`. */
export function repositoryOf(folder: string): string | undefined {
  if (existsSync(join(folder, ".git"))) return folder;
  return dirname(folder) === folder ? undefined : repositoryOf(dirname(folder));
}

/** Moves a workflow that was written for the project's `folder` to the repository's root, and adjusts its paths. */
export function atRepositoryRoot(folder: string, file: WorkflowFile): WorkflowFile {
  const root = repositoryOf(resolve(folder)) ?? folder;
  const project = relative(root, folder).split(sep).join("/");
  if (project === "") return file;
  const workflow = parseDocument(file.text);
  workflow.set("defaults", { run: { "working-directory": project } });
  // That default applies only to commands. The paths of actions and of `hashFiles` start at the root.
  visit(workflow, {
    Map(_, map) {
      const path = map.get("path");
      const condition = map.get("if");
      if (typeof path === "string") {
        map.set(
          "path",
          path.replace(/^(?=\w)/gm, () => `${project}/`),
        );
      }
      if (typeof condition === "string") {
        map.set(
          "if",
          condition.replace("hashFiles('", (call) => `${call}${project.replaceAll("'", "''")}/`),
        );
      }
      if (map.get("cache") === "npm") map.delete("cache");
    },
  });
  return { name: join(relative(folder, root), file.name), text: workflow.toString({ lineWidth: 0 }) };
}
