/** The modules of Node.js that an async node can use. */
export const supportedModules = [
  "assert",
  "assert/strict",
  "async_hooks",
  "buffer",
  "console",
  "constants",
  "crypto",
  "dgram",
  "diagnostics_channel",
  "dns",
  "dns/promises",
  "events",
  "fs",
  "fs/promises",
  "http",
  "https",
  "module",
  "net",
  "os",
  "path",
  "path/posix",
  "perf_hooks",
  "process",
  "querystring",
  "readline",
  "readline/promises",
  "stream",
  "stream/consumers",
  "stream/promises",
  "stream/web",
  "string_decoder",
  "timers",
  "timers/promises",
  "tls",
  "tty",
  "url",
  "util",
  "util/types",
  "zlib",
] as const;

export type SupportedModule = (typeof supportedModules)[number];

const ONE_PROCESS = "The simulated Node.js is one process with one thread.";

/** What to use instead of a module's missing members. */
export const hints: { readonly [name: string]: string } = {
  child_process: ONE_PROCESS,
  cluster: ONE_PROCESS,
  worker_threads: ONE_PROCESS,
  crypto:
    "The seed cannot repeat key generation or randomized signatures. Load fixed keys, and sign with HMAC, RSA or Ed25519.",
  dns: "A node's name is its host name. Use dns.lookup.",
  http2: "Use node:http.",
  sqlite: "It is native code, which cannot use the simulated disk.",
};

/** Follows the hint of every refusal in a service. */
export const COMMAND_HINT = "To use the real Node.js, replace `run` with `command`, as in `command: npm start`.";

export const GENERAL_HINT = "scenarios/manual/programs/node.md lists what an async node can use.";

const DNS = `lookupService Resolver setServers getServers resolve resolveAny resolveCaa resolveCname resolveMx
  resolveNaptr resolveNs resolvePtr resolveSoa resolveSrv resolveTxt reverse`;
const INSPECTOR = "open close waitForDebugger Session";

/**
 * The functions and classes of Node.js 20 that are not simulated. Each exists, and is refused when it is called. Any other
 * missing member is undefined, as in Node.js, so that packages can test for newer features.
 */
export const refusedMembers: { readonly [module: string]: string } = {
  assert: "CallTracker",
  "assert/strict": "CallTracker",
  async_hooks: "createHook executionAsyncId triggerAsyncId executionAsyncResource",
  buffer: "transcode resolveObjectURL",
  child_process: "ChildProcess exec execFile execFileSync execSync fork spawn spawnSync",
  cluster: "Worker setupPrimary setupMaster fork disconnect on once",
  crypto: `checkPrime checkPrimeSync createDiffieHellman createDiffieHellmanGroup createECDH diffieHellman generatePrime
    generatePrimeSync getCipherInfo getCurves getDiffieHellman generateKeyPair generateKeyPairSync privateDecrypt
    privateEncrypt publicDecrypt publicEncrypt setEngine setFips Certificate Cipher Decipher Cipheriv Decipheriv
    DiffieHellman DiffieHellmanGroup ECDH X509Certificate secureHeapUsed`,
  dns: DNS,
  "dns/promises": DNS,
  domain: "Domain createDomain create",
  events: "EventEmitterAsyncResource",
  fs: "openAsBlob statfs statfsSync symlink symlinkSync unwatchFile watch watchFile",
  "fs/promises": "lchmod statfs symlink watch",
  http2: `connect createServer createSecureServer getDefaultSettings getPackedSettings getUnpackedSettings
    performServerHandshake Http2ServerRequest Http2ServerResponse`,
  inspector: INSPECTOR,
  "inspector/promises": INSPECTOR,
  module: "runMain register SourceMap",
  net: "SocketAddress",
  os: "setPriority",
  path: "matchesGlob",
  "path/win32": `resolve normalize isAbsolute join relative toNamespacedPath dirname basename extname format parse
    matchesGlob`,
  perf_hooks: `Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserverEntryList
    PerformanceResourceTiming createHistogram`,
  process: `chdir dlopen initgroups loadEnvFile openStdin reallyExit setegid seteuid
    setgid setgroups setuid setUncaughtExceptionCaptureCallback`,
  punycode: "decode encode toASCII toUnicode",
  querystring: "unescapeBuffer",
  readline: "clearLine clearScreenDown cursorTo emitKeypressEvents moveCursor",
  "readline/promises": "Readline",
  repl: "start writer REPLServer Recoverable isValidSyntax",
  sqlite: "DatabaseSync",
  stream: "duplexPair",
  "stream/web": "CompressionStream DecompressionStream",
  test: "test describe it suite before after beforeEach afterEach run",
  timers: "active enroll unenroll",
  tls: "convertALPNProtocols createSecurePair getCiphers",
  trace_events: "createTracing getEnabledCategories",
  tty: "ReadStream WriteStream",
  util: "MIMEType MIMEParams getSystemErrorMap log transferableAbortController transferableAbortSignal",
  v8: `cachedDataVersionTag getHeapSnapshot getHeapCodeStatistics setFlagsFromString Serializer Deserializer
    DefaultSerializer DefaultDeserializer deserialize takeCoverage stopCoverage serialize writeHeapSnapshot queryObjects
    setHeapSnapshotNearHeapLimit GCProfiler`,
  vm: `Script createContext createScript runInContext runInNewContext runInThisContext isContext compileFunction
    measureMemory`,
  wasi: "WASI",
  worker_threads: `MessagePort MessageChannel markAsUntransferable moveMessagePortToContext receiveMessageOnPort
    postMessageToThread Worker BroadcastChannel setEnvironmentData getEnvironmentData`,
  zlib: "Deflate Inflate Gzip Gunzip DeflateRaw InflateRaw Unzip BrotliCompress BrotliDecompress",
};

export const withoutPrefix = (name: string): string => (name.startsWith("node:") ? name.slice("node:".length) : name);

/** Without the modules that need the prefix `node:`. */
export const builtinModules: ReadonlySet<string> = new Set(
  [...supportedModules, ...Object.keys(refusedMembers)].filter((name) => name !== "sqlite" && name !== "test").sort(),
);

export const isBuiltin = (name: string): boolean =>
  builtinModules.has(withoutPrefix(name)) || name === "node:sqlite" || name === "node:test";
