import { int, request, text } from "./session.js";

const [CREATE, GET_DATA, SET_DATA, SYNC] = [1, 4, 5, 9];
const NO_NODE = -101;
const OPEN_TO_ALL = [int(1), int(31), text("world"), text("anyone")];

export const sync = ({ key, node }) => request(node, SYNC, text(`/${key}`));

export async function read({ key, node }) {
  const { error, body } = await request(node, GET_DATA, text(`/${key}`), Buffer.of(0));
  if (error === NO_NODE) return null;
  if (error) throw new Error(`error ${error}`);
  return Number(String(body.subarray(4, 4 + body.readInt32BE())));
}

export async function write({ key, value, node }) {
  let { error } = await request(node, SET_DATA, text(`/${key}`), text(value), int(-1));
  if (error === NO_NODE) {
    ({ error } = await request(node, CREATE, text(`/${key}`), text(value), ...OPEN_TO_ALL, int(0)));
  }
  if (error) throw new Error(`error ${error}`);
}
