import { read, write } from "./gateway.js";

export { leader } from "./test.js";

// The member answers from its own copy, without asking a quorum.
export const operations = { read: (operation) => read(operation, { serializable: true }), write };
