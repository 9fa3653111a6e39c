/** The debugging servers that can start inside a running process, so that the run before that moment is unchanged. */

export interface DebugServer {
  readonly title: string;
  /** Inside the instance, and by default on this machine too. */
  readonly port: number;
  readonly runtime: { readonly title: string; readonly executable: RegExp };
  /** What the program prints once the server has started, or has failed to. */
  readonly lastLine: RegExp;
  /** For a server that did not start. */
  readonly hint: string;
  /** It starts the server. */
  readonly signal: number;
  /** Python runs it at that signal. */
  readonly script?: string;
}

const [SIGUSR1, SIGRTMAX] = [10, 64];
const DEBUGPY_PORT = 5678;

const DEBUGPY_SCRIPT = `exec("""
import os
os.environ["PYDEVD_DISABLE_FILE_VALIDATION"] = "1"
try:
    import debugpy
    debugpy.configure(subProcess=False)
    debugpy.listen(("127.0.0.1", ${DEBUGPY_PORT}))
    outcome = "listening"
except BaseException as error:
    outcome = repr(error)
os.write(2, b"%cdebugpy: %s%c" % (10, outcome.encode(), 10))
""", {})`;

export const debugServers: { readonly [Option in "inspect" | "debugpy"]: DebugServer } = {
  inspect: {
    title: "The inspector",
    port: 9229,
    runtime: { title: "Node.js", executable: /^node(js)?$/ },
    lastLine: /^(Debugger listening on|Starting inspector on .* failed)/,
    hint: "It starts on SIGUSR1, so the program must not handle that signal, or change the inspector's port.",
    signal: SIGUSR1,
  },
  debugpy: {
    title: "debugpy",
    port: DEBUGPY_PORT,
    runtime: { title: "Python", executable: /^python[\d.]*$/ },
    lastLine: /^debugpy: /,
    hint: "The service's own Python must have it: `pip install debugpy`. Python must also have started by that moment.",
    signal: SIGRTMAX,
    script: DEBUGPY_SCRIPT,
  },
};
