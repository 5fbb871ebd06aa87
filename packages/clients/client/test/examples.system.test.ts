/** Runs the programs of docs/client. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka } from '@skarab/client';
import { testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { eventually } from '../../../../tests/harness/eventually.ts';

const run = (name: string): Promise<unknown> => import(`../../../../examples/client/${name}.ts`);

testOnBoth('the examples of the documentation work', async (broker, t) => {
  process.env['KAFKA_BOOTSTRAP_SERVERS'] = broker.bootstrapServers;
  await broker.produce('words', ['hello', 'stop']);
  const programs = ['produce', 'produce-many', 'transaction', 'process', 'administer', 'observe', 'small-bundle'];
  for (const name of programs) await run(name);
  const expected = {
    orders: 1,
    measurements: 10_000,
    withdrawals: 1,
    deposits: 1,
    shouts: 2,
    visits: 1,
    invocations: 1,
  };
  for (const [topic, count] of Object.entries(expected)) await broker.waitForMessages(topic, count);

  const printed = new Set<string>();
  t.mock.method(console, 'log', (line: string) => printed.add(line));
  await run('share-dead-letters');
  const running = ['consume', 'share'].map(run);
  for (const line of ['2 × tea for customer-7', 'mail to a@b.example']) {
    // A new share group starts at the end of its topic.
    while (!printed.has(line)) {
      await broker.produce('mails', 'a@b.example');
      await simulateDelay(50);
    }
  }
  process.emit('SIGTERM');
  await Promise.all(running);
  await broker.untilConsumed('shipping');
});

testOnBoth('the security example authenticates over TLS', async (broker, t, certificate) => {
  const directory = mkdtempSync(join(tmpdir(), 'example-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const ca = join(directory, 'ca.pem');
  writeFileSync(ca, certificate);
  await using admin = new Kafka({ bootstrapServers: broker.bootstrapServers }).admin();
  await admin.alterScramCredentials({ user: 'shop', mechanism: 'SCRAM-SHA-512', password: 'open sesame' });

  await eventually(async () => {
    const sasl = { mechanism: 'SCRAM-SHA-512', username: 'shop', password: 'open sesame' } as const;
    await using shop = new Kafka({
      bootstrapServers: broker.addressOf('SECURE'),
      tls: { ca: certificate },
      sasl,
    }).admin();
    await shop.listTopics();
  });

  const env = { KAFKA_BOOTSTRAP_SERVERS: broker.addressOf('SECURE'), KAFKA_CA_FILE: ca, KAFKA_PASSWORD: 'open sesame' };
  Object.assign(process.env, env);
  await run('secure');
  await broker.waitForMessages('secrets', 1);
});
