/** `skarab load`: runs the benchmark's load generator against any cluster. */
import { type Command, parseOptions, UsageError } from '@skarab/command-line';
import type { Results } from '@skarab/load/cluster-load';

const options = {
  'bootstrap-server': { value: 'HOST:PORT,…', default: 'localhost:9092', help: 'The Kafka cluster.' },
  'command-config': {
    value: 'FILE',
    help: "Properties of Kafka's clients, such as security.protocol, ssl.truststore.location and sasl.jaas.config.",
  },
  partitions: { value: 'N', default: '12', help: 'Partitions of the topic.' },
  'replication-factor': { value: 'N', help: "Replicas of each partition; by default the cluster's setting." },
  acks: { value: 'all|1', default: 'all', help: 'The replicas that must have a batch before it is acknowledged.' },
  size: { value: 'BYTES', default: '65536', help: 'Size of the batch in each request. It has records of 1 KiB.' },
  connections: { value: 'N', default: '2', help: 'Connections to each leader.' },
  window: { value: 'N', default: '8', help: 'Requests in flight on each connection.' },
  seconds: { value: 'N', default: '10', help: 'Duration of each of the two loads.' },
  requests: { value: 'N', help: 'End each load after this many requests, which limits the use of disks.' },
  json: { help: 'Print one JSON object per load.' },
} as const;

export const loadCommand: Command = {
  name: 'skarab load',
  summary: 'measure the produce and fetch throughput of a cluster',
  usage: '[options]',
  description: [
    'Creates a topic skarab-load-…, produces to it as fast as its leaders acknowledge, fetches those batches, and deletes the topic. Prints ' +
      'throughput and the latency of requests. Works with any Kafka, and can write gigabytes in seconds.',
    'It replays ready-made requests, so it costs much less than a client library. The first error ends it with exit code 1.',
  ],
  options,
  examples: ['skarab load', 'skarab load --bootstrap-server kafka:9092 --replication-factor 3 --size 1024 --json'],
  run: async ({ args, env, stdout, endRequested }) => {
    const values = parseOptions(options, args, env);
    const count = (name: Exclude<keyof typeof options, 'json'>, fallback = 0): number => {
      const text = values[name];
      if (text === undefined || /^[1-9]\d*$/.test(text)) return Number(text ?? fallback);
      throw new UsageError(`invalid value '${text}' for --${name}; expected a positive integer`);
    };
    if (values.acks !== 'all' && values.acks !== '1')
      throw new UsageError(`invalid value '${values.acks}' for --acks; expected all or 1`);

    const { clientSecurity } = await import('@skarab/connections/client-security');
    const { readClientProperties } = await import('@skarab/command-line/client-properties');
    const { parseBootstrapServers } = await import('@skarab/kafka-tools/admin-client');
    const { loadCluster } = await import('@skarab/load/cluster-load');
    const end = new AbortController();
    void endRequested.then(() => end.abort());

    const loads = loadCluster({
      bootstrap: parseBootstrapServers(values['bootstrap-server']),
      security: clientSecurity(readClientProperties(values['command-config'])),
      partitions: count('partitions'),
      replicationFactor: count('replication-factor', -1),
      acks: values.acks === 'all' ? -1 : 1,
      size: count('size'),
      connections: count('connections'),
      window: count('window'),
      seconds: count('seconds'),
      requests: count('requests', Number.POSITIVE_INFINITY),
      signal: end.signal,
    });
    for await (const results of loads) stdout.write(`${values.json ? JSON.stringify(results) : textOf(results)}\n`);
    return 0;
  },
};

function textOf({ load, requests, bytes, seconds, p50Ms, p99Ms, maxMs }: Results): string {
  const rates = `${(bytes / seconds / 1e6).toFixed(1)} MB/s, ${Math.round(requests / seconds)} requests/s`;
  return `${load}: ${rates}; p50 ${p50Ms.toFixed(2)} ms, p99 ${p99Ms.toFixed(2)} ms, max ${maxMs.toFixed(2)} ms`;
}
