/** Where a test's commands run: in its own image, or with the settings of `test.service`. */
import { misspelt } from "../reading/diagnostics.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import type { Container, ServiceConfig } from "./config.ts";
import { containerOf } from "./container.ts";
import { isServer } from "./kinds.ts";
import type { TestCommands, TestFile } from "./test-commands.ts";

function serviceNamed(name: string, services: readonly ServiceConfig[], reader: Reader): ServiceConfig | undefined {
  const spot = reader.spotOf("test.service");
  const names = services.map((service) => service.name);
  // A Compose service whose name is reserved or invalid has been renamed.
  const service =
    services.find((candidate) => candidate.name === name) ??
    services.find((candidate) => candidate.name === `${name}-service` || candidate.hosts.includes(name));
  if (service === undefined) {
    return reader.report(
      spot,
      misspelt(`there is no service ${quote(name)}`, name, names),
      `services: ${names.join(", ")}`,
    );
  }
  if (!isServer(service)) return service;
  return reader.report(spot, `${name} is an installed server, which has no image or variables for the test`);
}

/** The service's container, with the settings that the test overrides and the mounts of both. */
function withOverrides(base: Container, testContainer: Container): Container {
  const { image, build } = (testContainer.image ?? testContainer.build) === undefined ? base : testContainer;
  const { entrypoint = base.entrypoint, user = base.user, workdir = base.workdir } = testContainer;
  const mounts = [...base.mounts, ...testContainer.mounts];
  return { image, build, entrypoint, user, workdir, mounts, volumes: base.volumes, ulimits: base.ulimits };
}

/** The test's own keys override the service's. Without a service, the image's entry point does not apply. */
export function surroundingsOf(
  test: Omit<TestFile, "operations">,
  services: readonly ServiceConfig[],
  reader: Reader,
): Pick<TestCommands, "container" | "inherited"> {
  const service = test.service === undefined ? undefined : serviceNamed(test.service, services, reader);
  const base = service?.container;
  // After an unknown service, the test counts as inheriting an image, so that no further errors follow.
  const inheritsImage = service ? base !== undefined : test.service !== undefined;
  let container = containerOf("test", test, reader, inheritsImage);
  if (container && base) container = withOverrides(base, container);
  else if (container) container = { ...container, entrypoint: container.entrypoint ?? [] };

  return { container, ...(service && { inherited: { env: service.env, envFile: service.envFile } }) };
}
