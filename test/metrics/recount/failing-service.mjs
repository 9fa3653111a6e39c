// Logs a programming error, and later exits by itself.
setTimeout(() => console.error(new TypeError("order.total is not a function")), 50);
setTimeout(() => process.exit(1), 100 + 400 * Math.random());
