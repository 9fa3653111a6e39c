import { serve } from "../serve.js";

const balances = {};
serve({ read: (id) => balances[id] ?? 0, credit: (id) => (balances[id] = (balances[id] ?? 0) + 1) });
