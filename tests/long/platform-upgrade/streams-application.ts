/**
 * A streams application that runs unchanged with the libraries of both builds: BOOTSTRAP PASSWORD STATE_DIRECTORY PORT.
 * It responds on the port while none of its tasks is restoring.
 */
import { createServer } from 'node:http';
import { json, Kafka, text } from '@skarab/client';
import { long, startStreams, Topology, topic } from '@skarab/streams';

const [bootstrapServers, password, stateDirectory, port] = process.argv.slice(2) as [string, string, string, string];
const texts = (name: string) => topic(name, { key: text, value: text });
const app = new Topology();
const clicks = app.stream(texts('clicks'));

clicks
  .groupBy((value) => ({ kind: Number(value) % 3 }), { key: json<{ kind: number }>(), value: text })
  .count({ name: 'totals' })
  .toStream()
  .map((count, { kind }) => ({ key: String(kind), value: String(count) }))
  .to(texts('totals'));

clicks
  .groupByKey()
  .windowedBy({ size: '10s' })
  .aggregate({ name: 'windows', value: long, initial: () => 0, add: (count) => count + 1, emit: 'final' })
  .toStream()
  .map((count, { key, start }) => ({ key: `${key} ${start}`, value: String(count) }))
  .to(texts('windows'));

clicks
  .leftJoin(app.stream(texts('views')), (click, view) => `${click} ${view}`, {
    name: 'pairs',
    within: { before: 0, after: 0 },
    grace: '1m',
  })
  .to(texts('pairs'));

app
  .table(texts('carts'))
  .join(app.table(texts('customers')), (_, name) => name, { name: 'invoices', foreignKey: (customer) => customer })
  .to(texts('invoices'));

const kafka = new Kafka({ bootstrapServers, sasl: { mechanism: 'SCRAM-SHA-512', username: 'admin', password } });
const streams = await startStreams(kafka, app, {
  applicationId: 'analytics',
  stateDirectory,
  commitIntervalMs: 2000,
  transactionTimeoutMs: 60_000,
  onEvent: ({ type, message }) => console.log(`${type}: ${message}`),
});
const server = createServer((_, response) => {
  response.writeHead(streams.tasks().some(({ phase }) => phase === 'restoring') ? 503 : 200).end();
}).listen(Number(port), '127.0.0.1');
process.once('SIGTERM', () => void streams.close());
await streams.closed;
server.close().closeAllConnections();
