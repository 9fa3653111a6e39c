import { read, sync, write } from "./znodes.js";

export { leader } from "./test.js";

// The server first catches up with the leader.
export const operations = { read: (operation) => sync(operation).then(() => read(operation)), write };
