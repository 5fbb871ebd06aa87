/**
 * Prints the CPU time that a worker spends on a record of a source and of a sink. Usage: node measure.ts HOST:PORT,
 * with a broker in another process.
 */
import { Kafka } from '@skarab/client';
import { ConnectWorker } from '@skarab/connect';
import { numbered, STRINGS, scriptedSource, sinkOf } from './workers.ts';

const COUNT = 1_000_000;
const id = `measure-${Date.now()}`;
const value = 'x'.repeat(100);
const [written, read] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
let received = 0;

const source = scriptedSource([], {
  start: ({ requestCommit }) => ({
    async *batches() {
      for (let n = 0; n < COUNT; ) yield Array.from({ length: 500 }, () => numbered(id, ++n, value));
      requestCommit();
    },
    onCommitted: ([position]) => (position!.sourceOffset['n'] === COUNT ? written.resolve() : undefined),
  }),
});
const sink = sinkOf(() => ({
  put(records) {
    received += records.length;
    if (received === COUNT) read.resolve();
  },
}));

const kafka = new Kafka({ bootstrapServers: process.argv[2]! });
const topics = { configTopic: `${id}-configs`, offsetTopic: `${id}-offsets`, statusTopic: `${id}-status` };
const options = { ...STRINGS, ...topics, groupId: id, commitIntervalMs: 1000, plugins: [source, sink] };
await using worker = await ConnectWorker.start({ ...options, kafka, url: 'http://measure/' });
for (const [name, config, done] of [
  ['source', { 'connector.class': 'test.Source' }, written],
  ['sink', { 'connector.class': 'test.Sink', topics: id }, read],
] as const) {
  const before = process.cpuUsage();
  await worker.herder.put(`${id}-${name}`, config);
  await done.promise;
  const { user, system } = process.cpuUsage(before);
  console.log(`${name}: ${((user + system) / COUNT).toFixed(2)} µs a record, ${process.memoryUsage.rss() >> 20} MiB`);
}
