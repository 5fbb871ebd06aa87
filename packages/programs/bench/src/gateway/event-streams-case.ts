/**
 * Measures what open event streams cost a gateway: memory, CPU time while idle, and the CPU time to deliver one record
 * to all streams.
 */
import { Kafka } from '@skarab/client';
import { now, pause, Samples } from '@skarab/load';
import { cpuSecondsOf, residentOf } from '../process/proc-stat.ts';
import { formatValue } from '../report/metrics.ts';
import { EventStreams } from './event-streams.ts';
import type { GatewayCase } from './gateway-case.ts';

const STREAMS = 5000;
/** The idle period is long enough for each stream to send a keep-alive. */
const REST_SECONDS = 15;
const VALUE = 'x'.repeat(100);

export const eventStreamsCase: GatewayCase = {
  name: 'event-streams',
  about: `${STREAMS} open event streams, at rest and while records arrive; half a minute`,
  run: async ({ bootstrap, url, topic }, pid, { seconds }) => {
    const residentMiB = (): number => residentOf(pid)?.nowMiB ?? Number.NaN;
    const cpuSeconds = (): number => cpuSecondsOf(pid) ?? Number.NaN;
    const startMiB = residentMiB();
    const streams = await EventStreams.open(url, topic, STREAMS);
    await using producer = new Kafka({ bootstrapServers: bootstrap }).producer();

    try {
      const restStart = cpuSeconds();
      await pause(REST_SECONDS * 1000);
      const restCores = (cpuSeconds() - restStart) / REST_SECONDS;
      const restMiB = residentMiB();

      const delays = new Samples();
      const loadStart = cpuSeconds();
      for (const endMs = now() + seconds * 1000; now() < endMs; ) {
        const start = now();
        await producer.send({ topic, value: VALUE });
        await streams.received((delays.count + 1) * STREAMS);
        delays.add(now() - start);
      }

      const results: Readonly<Record<string, number>> = {
        'MiB without streams': startMiB,
        'MiB at rest': restMiB,
        'MiB after the load': residentMiB(),
        '% of a core at rest': restCores * 100,
        'CPU ms/record': ((cpuSeconds() - loadStart) * 1000) / delays.count,
        'ms until all have a record': delays.at(0.5),
      };
      return [
        ['event streams', ...Object.keys(results)],
        [String(STREAMS), ...Object.values(results).map(formatValue)],
      ];
    } finally {
      streams.close();
    }
  },
};
