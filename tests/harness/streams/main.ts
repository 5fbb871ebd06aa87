/**
 * A process that runs the topologies of topologies.ts, controlled as a `LineProcess`.
 * `start topology=… input=… output=… OPTION=…` responds once all tasks run, and `stop` once the application is closed.
 */
import { createInterface } from 'node:readline';
import { Kafka } from '@skarab/client';
import { type Streams, type StreamsOptions, startStreams } from '@skarab/streams';
import { until } from '../eventually.ts';
import { topologyNamed } from './topologies.ts';

async function start(words: readonly string[]): Promise<Streams> {
  const pairs = words.map((word) => word.split('=') as [string, string]);
  const values = pairs.map(([name, value]) => [name, /^\d+$/.test(value) ? Number(value) : value]);
  const { topology, input, output, bootstrapServers, ...options } = Object.fromEntries(values);
  const kafka = new Kafka({ bootstrapServers });
  const streams = await startStreams(kafka, topologyNamed(topology, input, output), options as StreamsOptions);
  await until(() => streams.tasks().length > 0 && !streams.tasks().some(({ phase }) => phase !== 'running'));
  return streams;
}

let streams: Streams | undefined;
console.log('READY');
const lines = createInterface(process.stdin).on('close', () => process.exit());
for await (const line of lines) {
  const [command, ...words] = line.split(' ');
  if (command === 'start') streams = await start(words);
  const results = Object.fromEntries(streams!.metrics().map(({ name, value }) => [name, value]));
  if (command === 'stop') await streams!.close();
  console.log(`RESULT ${JSON.stringify(results)}`);
}
