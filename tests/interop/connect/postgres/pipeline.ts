/** Workers of both implementations, and connectors that read a test's PostgreSQL. */
import type { TestContext } from 'node:test';
import type { TestBroker } from '@skarab/testing';
import { startWorkerProcess, type WorkerProcess, workerProperties } from '../../../harness/connect/worker-process.ts';
import { requireKafkaJvm } from '../../../harness/kafka-jvm/jvm.ts';
import type { Postgres } from '../../../harness/postgres/postgres.ts';
import { requireThirdParty, skarab } from '../../harness.ts';

/** The configuration of a connector whose topic prefix, slot and publication are all called `name`. */
export function sourceConfig(
  postgres: Postgres,
  name: string,
  more: Readonly<Record<string, string>> = {},
): Record<string, string> {
  return {
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    'database.hostname': '127.0.0.1',
    'database.port': String(postgres.port),
    'database.user': 'postgres',
    'database.dbname': 'postgres',
    'plugin.name': 'pgoutput',
    'topic.prefix': name,
    'slot.name': name,
    'publication.name': name,
    ...more,
  };
}

/** Starts a worker that ends with the test. Returns undefined if the test is skipped. */
export async function startWorker(
  t: TestContext,
  implementation: 'debezium' | 'skarab',
  broker: Pick<TestBroker, 'bootstrapServers'>,
  more: Readonly<Record<string, string>> = {},
): Promise<WorkerProcess | undefined> {
  const properties = { ...workerProperties(broker.bootstrapServers), ...more };
  const distribution = implementation === 'skarab' ? skarab : await requireKafkaJvm(t);
  if (distribution === undefined) return undefined;
  if (implementation === 'debezium') {
    const software = await requireThirdParty(t, 'debezium');
    if (software === undefined) return undefined;
    properties['plugin.path'] = software.debezium;
  }
  const worker = await startWorkerProcess(distribution, properties, { TZ: 'UTC' });
  t.after(() => worker.stop('SIGKILL'));
  return worker;
}

/** Returns the committed records of a topic without their schemas. */
// biome-ignore lint/suspicious/noExplicitAny: tests read rows of every shape.
export async function eventsOf(broker: TestBroker, topic: string): Promise<{ topic: string; key: any; value: any }[]> {
  const payloadOf = (text: unknown): unknown =>
    text === null ? null : JSON.parse(String(text).slice(String(text).indexOf(',"payload":') + 11, -1));
  const messages = await broker.messages(topic);
  return messages.map(({ key, value }) => ({ topic, key: payloadOf(key), value: payloadOf(value) }));
}
