/**
 * Exits on SIGINT and SIGTERM through `process.exit`, whose listeners kill the nodes that this process started.
 */
export function exitOnSignals(): void {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));
}
