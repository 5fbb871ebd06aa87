/**
 * Makes a write to a pipe wait for its reader, as it does in Kafka's tools and in any Unix filter.
 *
 * Node queues what does not fit into the pipe, and `process.exit` discards that queue. For example, a console consumer
 * in front of a slow `gzip` would print 24,000 records, commit their offsets and exit, and only 3,000 would arrive.
 * Flushing before the exit is not enough, because offsets are also committed periodically, and the queue has no limit.
 */
export function makeBlocking(stream: object): void {
  // A file has no handle, and its writes block already.
  (stream as { _handle?: { setBlocking?(isBlocking: boolean): void } })._handle?.setBlocking?.(true);
}
