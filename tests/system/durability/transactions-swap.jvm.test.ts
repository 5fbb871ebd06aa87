/**
 * Transactions on a log directory that Skarab and JVM Kafka use alternately. Each must complete the transactions that
 * the other one has decided, keep open ones open, and abort them when their producer restarts.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { simulateDelay } from '../../harness/delays.ts';
import { type KafkaJvm, requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { connectTo, scratchDirectory, skarab, startBroker } from '../../harness/raw-client/brokers.ts';
import { Bank } from './bank.ts';
import { Clerk } from './clerk.ts';
import type { LoadControl } from './load.ts';

const properties = { 'broker.session.timeout.ms': '3000', 'broker.heartbeat.interval.ms': '500' };

type End = 'stop' | 'kill';

/** Runs the brokers in turn. Each ends the transactions that the previous one left open, and leaves new ones. */
async function handOver(
  t: TestContext,
  jvm: KafkaJvm,
  turns: readonly (readonly ['ours' | 'JVM', End])[],
): Promise<void> {
  const dataDir = await scratchDirectory(t);
  const bank = new Bank(turns.length);
  // These never restart, so that each of their transactions spans two brokers.
  const longRunning = [new Clerk('long-running-v0', false, 1), new Clerk('long-running-v2', true, 2)];

  for (const [i, [who, end]] of turns.entries()) {
    const broker = await startBroker(t, who === 'ours' ? skarab : jvm, { dataDir, format: i === 0, properties });
    const client = await connectTo(t, broker.port);
    if (i === 0) {
      await bank.open(client);
      for (const clerk of longRunning) await clerk.begin(client);
    } else {
      for (const clerk of longRunning) await clerk.end(client, true);
      await bank.beginAll(client);
      const booked = await bank.audit(client);
      const theirs = [...bank.clerks, ...longRunning].flatMap(({ outcomes }) => outcomes);
      assert.equal(booked, theirs.filter((outcome) => outcome === 'committed').length, `turn ${i}, ${who}`);
    }

    const control: LoadControl = { stopped: false };
    const load = bank.run(broker.port, control);
    await simulateDelay(800);
    for (const clerk of longRunning) await clerk.transfer(client);
    client.close();
    if (end === 'stop') {
      control.stopped = true;
      await load;
    }

    await broker[end]();
    control.stopped = true;
    await load;
  }
}

test('Skarab and JVM Kafka continue each other’s transactions after clean shutdowns', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  await handOver(t, jvm, [
    ['ours', 'stop'],
    ['JVM', 'stop'],
    ['ours', 'stop'],
    ['JVM', 'stop'],
  ]);
});

test('Skarab and JVM Kafka continue each other’s transactions after kill -9', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  await handOver(t, jvm, [
    ['JVM', 'kill'],
    ['ours', 'kill'],
    ['JVM', 'kill'],
    ['ours', 'stop'],
  ]);
});
