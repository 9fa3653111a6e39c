/** A scenario's `services`, loaded as a protocol module. */
import { UnsupportedError } from "../../guests/common/guest.ts";
import type { Loader } from "../../services/host/loader.ts";
import { moduleOf } from "../../services/host/module.ts";
import { servicesProtocol } from "../../services/host/protocol.ts";
import { InternalError } from "../../runtime/forbidden.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { ProtocolModule } from "./module.node.ts";

export function openServices(loader: Loader): ProtocolModule {
  const protocol = servicesProtocol(loader);
  return {
    protocol,
    // Programs are bundled while the scenario is parsed, which is later.
    get bundled() {
      return moduleOf(loader);
    },
    files: [],
    renew: () => protocol,
    locate: (error) => {
      if (error instanceof InternalError) throw error;
      return new InputError([
        error instanceof UnsupportedError
          ? error.diagnostic
          : { file: "services", line: 1, column: 1, message: error.message },
      ]);
    },
  };
}
