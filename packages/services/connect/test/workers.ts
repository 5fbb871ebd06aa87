/** Workers in the test's process, which reach their leader without HTTP, and small plugins for them. */
import type { TestContext } from 'node:test';
import { type Logger, silentLogger, systemClock } from '@skarab/base';
import {
  ConnectError,
  ConnectServer,
  type ConnectServerOptions,
  ConnectWorker,
  type ConnectWorkerOptions,
  type Herder,
  serviceCode,
} from '@skarab/connect';
import {
  defineSink,
  defineSource,
  type SinkConnector,
  type SourceConnector,
  type SourceItem,
  sleep,
} from '@skarab/connector';
import type { TestBroker } from '@skarab/testing';
import { workerProperties } from '../../../../tests/harness/connect/worker-process.ts';
import { until } from '../../../../tests/harness/eventually.ts';

export const STRINGS = { keyConverter: 'StringConverter', valueConverter: 'StringConverter' };

/** Returns the states of a connector and its tasks, such as `RUNNING FAILED`. */
export function statesOf(herder: Herder, name: string): string {
  try {
    const { connector, tasks } = herder.status(name);
    return [connector, ...tasks].map(({ state }) => state).join(' ');
  } catch (error) {
    if (error instanceof ConnectError) return '';
    throw error;
  }
}

/** Returns a logger that appends its warnings and errors to `lines`. */
export function loggerInto(lines: string[]): Logger {
  const add = (fields: object, message: string): void => void lines.push(`${message} ${JSON.stringify(fields)}`);
  return { ...silentLogger, warn: add, error: add, child: () => loggerInto(lines) };
}

let clusters = 0;

/** Returns a function that starts a worker with the REST API from properties, by default in a group of its own. */
export const serversOf =
  (broker: TestBroker) =>
  async (more: Record<string, string> = {}, options: Partial<ConnectServerOptions> = {}): Promise<ConnectServer> => {
    const properties = {
      ...workerProperties(broker.bootstrapServers, more['group.id'] || `server-${++clusters}`),
      ...more,
    };
    const environment = { env: {}, clock: systemClock, logger: silentLogger, clients: {} };
    const given = serviceCode.optionsOf(new Map(Object.entries(properties)), environment);
    return ConnectServer.start({ ...given, port: 0, ...options });
  };

/** The workers of one group. Its topics begin with `id`, and so may those of the test. */
export class Workers {
  readonly id = `c${++clusters}`;
  readonly #broker: TestBroker;
  readonly #options: Partial<ConnectWorkerOptions>;
  readonly #byUrl = new Map<string, ConnectWorker>();

  constructor(t: TestContext, broker: TestBroker, options: Partial<ConnectWorkerOptions> = {}) {
    this.#broker = broker;
    this.#options = options;
    t.after(() => broker.faults.clear());
    t.after(() => Promise.all([...this.#byUrl.values()].map((worker) => worker.close())));
  }

  get options() {
    const { id } = this;
    const topics = { configTopic: `${id}-configs`, offsetTopic: `${id}-offsets`, statusTopic: `${id}-status` };
    const times = {
      commitIntervalMs: 20,
      heartbeatIntervalMs: 50,
      sessionTimeoutMs: 120_000,
      stopTimeoutMs: 120_000,
      restartBackoffMs: 5,
    };

    return {
      ...STRINGS,
      ...topics,
      ...times,
      groupId: id,
      hasFileConnectors: true,
      offsetPartitions: 1,
      statusPartitions: 1,
      rebalanceDelayMs: 0,
    };
  }

  async start(name = 'a', options: Partial<ConnectWorkerOptions> = {}): Promise<ConnectWorker> {
    const url = `http://${name}/`;
    const worker = await ConnectWorker.start({
      kafka: await this.#broker.client({ clientId: `${this.id}-${name}`, retryBackoffMs: 5 }),
      url,
      leaderPort: async (leaderUrl, request) => {
        await until(() => this.#byUrl.has(leaderUrl));
        await this.#byUrl.get(leaderUrl)!.herder.onWorkerRequest(request);
      },
      ...this.options,
      ...this.#options,
      ...options,
    });
    this.#byUrl.set(url, worker);
    return worker;
  }

  async values(topic: string): Promise<unknown[]> {
    return (await this.#broker.messages(topic).catch(() => [])).map(({ value }) => value);
  }
}

export const sinkOf = (start: SinkConnector['start']): SinkConnector =>
  defineSink({ className: 'test.Sink', settings: {}, start });

/** A source that yields the batches that a test appends to `batches`, from the first one on in each run. */
export function scriptedSource(batches: SourceItem[][], more: Partial<SourceConnector> = {}): SourceConnector {
  return defineSource({
    className: 'test.Source',
    settings: {},
    start: ({ signal, clock }) => ({
      async *batches() {
        for (let next = 0; !signal.aborted; ) {
          if (next < batches.length) yield batches[next++]!;
          else await sleep(clock, 5, signal);
        }
      },
    }),
    ...more,
  });
}

export const numbered = (topic: string, n: number, value = String(n)): SourceItem => {
  return { topic, value, sourcePartition: { p: 0 }, sourceOffset: { n } };
};

/** A source whose tasks share the partitions 0 to 5, and write `PARTITION:N` for each N up to `limit.n`. */
export function countingSource(limit: { n: number }): SourceConnector {
  return defineSource({
    className: 'test.Counter',
    settings: {},
    tasks: ({ properties }, count) => [Array.from({ length: count }, () => ({ ...properties, count: String(count) }))],
    start: ({ properties, taskId, storedOffsets, signal, clock }) => ({
      async *batches() {
        const partitions = [0, 1, 2, 3, 4, 5]
          .filter((p) => p % Number(properties['count']) === taskId)
          .map((p) => ({ p }));
        const last = (await storedOffsets(partitions)).map((offset) => Number(offset?.['n'] ?? 0));
        while (!signal.aborted) {
          const due = partitions.flatMap((sourcePartition, i) =>
            last[i]! < limit.n ? [{ sourcePartition, n: ++last[i]! }] : [],
          );
          if (due.length === 0) await sleep(clock, 5, signal);
          else
            yield due.map(({ sourcePartition, n }) => ({
              topic: properties['topic']!,
              value: `${sourcePartition.p}:${n}`,
              sourcePartition,
              sourceOffset: { n },
            }));
        }
      },
    }),
  });
}

/** Returns what `countingSource` writes up to `n`, sorted. */
export const counted = (n: number): string[] =>
  Array.from({ length: 6 * n }, (_, i) => `${i % 6}:${Math.floor(i / 6) + 1}`).sort();
