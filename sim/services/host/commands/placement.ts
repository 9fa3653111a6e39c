/** Where the test's commands find the project and a template: in /app as services do, or in an image. */
import { withMachine } from "../../../platform/guard.ts";
import type { Container, ServiceConfig } from "../../../scenario/services/config.ts";
import { isInImage, serviceOfTest, type TestCommands } from "../../../scenario/services/test-commands.ts";
import { builtin } from "../../../platform/machine.ts";
import { settingsOf } from "../../images/description.ts";
import { imageFor } from "../../images/service.ts";
import { ProgramError } from "../../../guests/programs/errors.ts";
import { locate } from "../../../guests/programs/host.ts";
import { statusOf } from "../../../guests/programs/search-path.ts";
import { APP, resolveIn } from "../../../guests/programs/view.ts";
import type { Workspace } from "../workspace.ts";
import { problemWithTemplate, templatesIn, type Templates } from "./template.ts";

export interface Placement {
  readonly service: ServiceConfig;
  readonly templates: Templates | undefined;
}

/** Where Antithesis has them. */
const TEMPLATES = "/opt/antithesis/test/v1";

const entriesOf = (folder: string) =>
  statusOf(folder)?.isDirectory() === true ? builtin("fs").readdirSync(folder, { withFileTypes: true }) : [];

function onMachine(test: TestCommands, workspace: Workspace): Placement {
  const service = serviceOfTest(test);
  if (test.template === undefined) return { service, templates: undefined };
  const real = workspace.resolve(test.template);
  const relative = builtin("path").relative(workspace.folder, real);
  const isOutside = relative === ".." || relative.startsWith("../");
  const folder = isOutside ? real : `./${relative}`.replace(/\/$/, "");
  return { service, templates: { found: templatesIn(real), folder } };
}

/** Mounts the project at /app, unless the container has mounts or the image has files there. */
function withProject(container: Container, root: string, workdir: string): Container {
  if (container.mounts.length > 0 || entriesOf(resolveIn(root, APP)).length > 0) return container;
  const hasOwnFiles = workdir.length > 1 && entriesOf(resolveIn(root, workdir)).some((entry) => entry.isFile());
  const mounts = [{ from: ".", to: APP, readOnly: false }];
  return { ...container, mounts, workdir: container.workdir ?? (hasOwnFiles ? undefined : APP) };
}

/** A template is either in the image already, or is a folder of the project that is mounted into it. */
function inImage(test: TestCommands, given: Container, workspace: Workspace): Placement {
  const { template } = test;
  const image = imageFor(given, workspace);
  const hasOwnImage = test.service === undefined || (test.image ?? test.build) !== undefined;
  const container = hasOwnImage ? withProject(given, image.root, settingsOf(image).workdir) : given;
  if (template === undefined) return { service: serviceOfTest({ ...test, container }), templates: undefined };
  if (!isInImage(template, given)) {
    const real = workspace.resolve(template);
    const folder = `${TEMPLATES}/${builtin("path").basename(real)}`;
    const mounts = [...container.mounts, { from: template, to: folder, readOnly: false }];
    const service = serviceOfTest({ ...test, container: { ...container, mounts } });
    return { service, templates: { found: templatesIn(real), folder } };
  }
  const real = resolveIn(image.root, template);
  const problem = problemWithTemplate(real, template);
  if (problem !== undefined) throw new ProgramError(`in the test's image, ${problem}`);
  const templates = { found: templatesIn(real), folder: template.replace(/\/+$/, "") };
  return { service: serviceOfTest({ ...test, container }), templates };
}

function withInheritedVariables(test: TestCommands, workspace: Workspace): TestCommands {
  if (test.inherited === undefined) return test;
  const layers = [test.inherited, test].flatMap(({ envFile = [], env }) => [workspace.readEnv(envFile), env]);
  return { ...test, env: Object.assign({}, ...layers), envFile: [] };
}

/** The test's commands as a service that can be started, and its templates if it has any. */
export function placementOf(given: TestCommands, workspace: Workspace): Placement {
  const test = withInheritedVariables(given, workspace);
  const { container } = test;
  try {
    return withMachine(() => (container ? inImage(test, container, workspace) : onMachine(test, workspace)));
  } catch (error) {
    throw locate(serviceOfTest(test), error);
  }
}
