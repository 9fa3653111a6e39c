/**
 * One real operation for each package in the manual's table. Each gets the namespaces of the packages that its key
 * names, and returns a value that must be the same in a node as in real Node.js.
 */
import { once } from "node:events";
import fs from "node:fs";
import http from "node:http";
import net from "node:net";
import { Writable } from "node:stream";
import { text } from "node:stream/consumers";

const HOST = "127.0.0.1";

async function portOf(server) {
  if (!server.listening) await once(server.listen(0, HOST), "listening");
  return server.address().port;
}

const echoUrl = async () =>
  `http://${HOST}:${await portOf(http.createServer(async (q, r) => r.end(`${q.method} ${q.url} ${await text(q)}`)))}/a`;

async function posted(port) {
  const init = { method: "POST", headers: { "content-type": "application/json" }, body: '{"n":1}' };
  const response = await fetch(`http://${HOST}:${port}/orders/7`, init);
  return [response.status, await response.text()];
}

/** Returns the match in the first request that a client sends to a server which never answers. */
async function firstRequest(pattern, start) {
  const server = net.createServer();
  const port = await portOf(server);
  const request = once(server, "connection").then(([socket]) => once(socket, "data"));
  const [bytes] = await Promise.race([request, Promise.resolve(start(port)).then(() => request)]);
  return pattern.exec(bytes.toString("latin1"))[0];
}

const postgres = (start) => firstRequest(/user\0ann/, (port) => start(`postgres://ann@${HOST}:${port}/shop`));
const redis = (start) => firstRequest(/^\*\d\r\n\$\d+\r\n\w+/, start);

function flaky() {
  let calls = 0;
  return async () => ((calls += 1) < 3 ? Promise.reject(new Error("not yet")) : calls);
}

function logged(log) {
  return new Promise((resolve) => log(new Writable({ write: (line) => resolve(String(line)) })));
}

export const servers = {
  express: async ({ default: express }) => {
    const app = express().post("/orders/:id", express.json(), (q, r) => r.json([q.params.id, q.body]));
    return posted(await portOf(http.createServer(app)));
  },
  fastify: async ({ default: fastify }) => {
    const schema = { body: { type: "object", properties: { n: { type: "string" } } } };
    const app = fastify().post("/orders/:id", { schema }, async (q) => [q.params.id, q.body]);
    await app.listen({ host: HOST, port: 0 });
    return [await posted(await portOf(app.server)), (await app.inject("/none")).statusCode];
  },
  koa: async ({ default: Koa }) => {
    const app = new Koa().use(async (context) => (context.body = { path: context.path }));
    return posted(await portOf(http.createServer(app.callback())));
  },
  "hono @hono/node-server": async ({ Hono }, { createAdaptorServer }) => {
    const app = new Hono().post("/orders/:id", async (c) => c.json([c.req.param("id"), await c.req.json()]));
    return posted(await portOf(createAdaptorServer(app)));
  },
  "@nestjs/core @nestjs/common @nestjs/platform-express": async ({ NestFactory }, common) => {
    class Orders {
      create() {
        return { created: true };
      }
    }
    class App {}
    common.Post(":id")(Orders.prototype, "create", Object.getOwnPropertyDescriptor(Orders.prototype, "create"));
    common.Controller("orders")(Orders);
    common.Module({ controllers: [Orders] })(App);
    const app = await NestFactory.create(App, { logger: false });
    return posted(await portOf(await app.listen(0, HOST)));
  },
  ws: async ({ WebSocket, WebSocketServer }) => {
    const server = http.createServer();
    new WebSocketServer({ server }).on("connection", (peer) => peer.on("message", (data) => peer.send(`got ${data}`)));
    const client = new WebSocket(`ws://${HOST}:${await portOf(server)}`).on("open", () => client.send("hi"));
    return String((await once(client, "message"))[0]);
  },
  "socket.io socket.io-client": async ({ Server }, { io }) => {
    const server = http.createServer();
    new Server(server).on("connection", (peer) => peer.on("double", (n, reply) => reply(2 * n)));
    return io(`http://${HOST}:${await portOf(server)}`).emitWithAck("double", 21);
  },
  "aedes mqtt": async ({ Aedes }, { default: mqtt }) => {
    const port = await portOf(net.createServer((await Aedes.createBroker()).handle));
    const client = await mqtt.connectAsync(`mqtt://${HOST}:${port}`);
    await client.subscribeAsync("news");
    client.publish("news", "hello");
    return String((await once(client, "message"))[1]);
  },
};

export const httpClients = {
  axios: async ({ default: axios }) => (await axios.post(await echoUrl(), { n: 1 })).data,
  got: async ({ default: got }) => got.post(await echoUrl(), { json: { n: 1 } }).text(),
  "node-fetch": async ({ default: get }) => (await get(await echoUrl(), { method: "PUT", body: "b" })).text(),
  undici: async ({ request }) => (await request(await echoUrl(), { method: "PUT", body: "b" })).body.text(),
};

export const databaseClients = {
  pg: ({ default: pg }) => postgres((url) => new pg.Pool({ connectionString: url }).query("select 1")),
  postgres: ({ default: connect }) => postgres((url) => connect(url)`select 1`),
  knex: ({ default: knex }) => postgres((url) => knex({ client: "pg", connection: url })("orders").select()),
  "drizzle-orm/node-postgres": ({ drizzle }) => postgres((url) => drizzle(url).execute("select 1")),
  "pg-boss": ({ default: PgBoss }) => postgres((url) => new PgBoss(url).start()),
  "graphile-worker": ({ runMigrations }) => postgres((url) => runMigrations({ connectionString: url })),
  ioredis: ({ Redis }) => redis((port) => new Redis(port, HOST).get("a")),
  redis: ({ createClient }) => redis((port) => createClient({ url: `redis://${HOST}:${port}` }).connect()),
  bullmq: ({ Queue }) => redis((port) => new Queue("jobs", { connection: { host: HOST, port } }).add("a", {})),
  mongodb: ({ MongoClient }) =>
    firstRequest(/ismaster/i, (port) => new MongoClient(`mongodb://${HOST}:${port}`).connect()),
  kafkajs: ({ Kafka }) =>
    firstRequest(/shop/, (port) => new Kafka({ clientId: "shop", brokers: [`${HOST}:${port}`] }).admin().connect()),
  "@aws-sdk/client-sqs": ({ SQS }) => {
    const account = { region: "local", credentials: { accessKeyId: "test", secretAccessKey: "test" } };
    const start = (port) => new SQS({ ...account, endpoint: `http://${HOST}:${port}` }).listQueues({});
    return firstRequest(/AmazonSQS\.\w+/, start);
  },
};

export const storage = {
  "write-file-atomic": async ({ default: write }) => {
    await write("state", "saved");
    return fs.readFileSync("state", "utf8");
  },
  "lowdb/node": async ({ JSONFilePreset }) => {
    await (await JSONFilePreset("db.json", { orders: [] })).update(({ orders }) => orders.push(7));
    return fs.readFileSync("db.json", "utf8");
  },
  "@seald-io/nedb": async ({ default: Datastore }) => {
    await new Datastore({ filename: "orders.db", autoload: true }).insertAsync({ _id: "a", n: 1 });
    return new Datastore({ filename: "orders.db", autoload: true }).findAsync({ n: 1 });
  },
  "node-persist": async ({ default: store }) => {
    await store.init({ dir: "persist" });
    await store.setItem("a", 1);
    return store.values();
  },
  "sql.js": async ({ default: load }) => new (await load()).Database().exec("select 6 * 7")[0].values,
  "@automerge/automerge": ({ from, change, save, load }) => load(save(change(from({ n: 1 }), (doc) => (doc.n += 1)))),
  "loro-crdt": ({ LoroDoc }) => {
    const [first, second] = [new LoroDoc(), new LoroDoc()];
    first.getText("note").insert(0, "hello");
    second.import(first.export({ mode: "update" }));
    return second.toJSON();
  },
};

export const utilities = {
  async: ({ default: flow }) => flow.mapLimit([1, 2, 3], 2, async (n) => 2 * n),
  "p-retry": ({ default: retry }) => retry(flaky(), { minTimeout: 5 }),
  cockatiel: ({ retry, handleAll }) => retry(handleAll, { maxAttempts: 3 }).execute(flaky()),
  opossum: async ({ default: Breaker }) => {
    const breaker = new Breaker(flaky());
    await breaker.fire().catch(Object);
    return breaker.fire().catch(({ code }) => code);
  },
  democracy: async ({ default: Democracy }) => {
    const node = new Democracy({ source: `${HOST}:47311`, id: "a", interval: 20, timeout: 50 });
    return (await once(node, "elected"))[0].state;
  },
  pino: ({ default: pino }) => logged((out) => pino({ base: null, timestamp: false }, out).info({ n: 1 }, "hi")),
  winston: ({ default: { createLogger, transports } }) =>
    logged((stream) => createLogger({ transports: new transports.Stream({ stream }) }).info("hi")),
  dotenv: ({ default: dotenv }) => dotenv.config({ quiet: true }).parsed,
  config: ({ default: config }) => config.get("db.host"),
  jsonwebtoken: ({ default: jwt }) => jwt.verify(jwt.sign({ user: 7 }, "key", { noTimestamp: true }), "key"),
  "prom-client": async ({ default: { collectDefaultMetrics, register } }) => {
    collectDefaultMetrics();
    return (await register.metrics()).includes("nodejs_eventloop_lag_p99_seconds");
  },
};
