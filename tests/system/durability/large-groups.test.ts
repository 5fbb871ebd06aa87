/**
 * Ten thousand groups on one node, and groups with a thousand members in both protocols. None of this may block the
 * node's event loop for long.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClassicMember, ConsumerMember, connect, connectWhenReady } from '@skarab/bench';
import { freePort } from '../../harness/ports.ts';
import { connectTo, scratchDirectory, startBroker } from '../../harness/raw-client/brokers.ts';
import { assertNotBlocked, NodeMetrics } from './node-metrics.ts';
import { createTopics, waitForCoordinator } from './topics.ts';

const GROUPS = 10_000;
const MEMBERS = 1000;
/** Requests in flight on one connection. */
const WINDOW = 100;
/** Members must not expire while a busy machine takes minutes to create all of them. */
const SESSIONS = {
  'group.consumer.max.session.timeout.ms': '600000',
  'group.consumer.session.timeout.ms': '600000',
};

async function inBatches<T>(all: readonly T[], act: (one: T) => Promise<void>): Promise<void> {
  for (let i = 0; i < all.length; i += WINDOW) await Promise.all(all.slice(i, i + WINDOW).map(act));
}

test('many groups and large groups do not block the event loop', async (t) => {
  const metrics = new NodeMetrics(await freePort());
  const broker = await startBroker(t, metrics.distribution(await scratchDirectory(t)), { properties: SESSIONS });
  const admin = await connectTo(t, broker.port);
  await createTopics(admin, [{ name: 'grouped', partitions: MEMBERS }]);
  await waitForCoordinator(admin, 'any');
  const address = { host: '127.0.0.1', port: broker.port };
  const client = await connectWhenReady(address, { brokers: 1, timeoutMs: 10_000 });
  t.after(() => client.close());
  await metrics.untilReady();

  const stage = async (what: string, act: () => Promise<void>): Promise<void> => {
    const startedAt = performance.now();
    await act();
    const blockedMs = await metrics.maxBlockedMs();
    t.diagnostic(`${what}: ${Math.round(performance.now() - startedAt)} ms; event loop blocked for ${blockedMs} ms`);
    assertNotBlocked(what, [blockedMs]);
  };

  await stage('start', async () => {});
  await stage('ten thousand groups', async () => {
    const members = Array.from({ length: GROUPS }, (_, i) => new ConsumerMember(client, `small-${i}`));
    await inBatches(members, (member) => member.heartbeat('grouped'));
    for (let rounds = 0; rounds < 2; rounds++) await inBatches(members, (member) => member.heartbeat());
    assert(members.every(({ ownedPartitions }) => ownedPartitions === MEMBERS));
  });

  await stage('a consumer group of a thousand members', async () => {
    const members = Array.from({ length: MEMBERS }, () => new ConsumerMember(client, 'large'));
    await inBatches(members, (member) => member.heartbeat('grouped'));
    while (!members.every(({ ownedPartitions }) => ownedPartitions === 1))
      await inBatches(members, (member) => member.heartbeat());
  });

  await stage('a classic group of a thousand members', async () => {
    const members: ClassicMember[] = [];
    try {
      for (let i = 0; i < MEMBERS; i++) members.push(new ClassicMember(await connect(address), 'classic'));
      await Promise.all(members.map((member) => member.joinAndSync()));
      while (!members.every(({ generation }) => generation === members[0]!.generation))
        await Promise.all(members.map(async (member) => (await member.isStable()) || member.joinAndSync()));
    } finally {
      for (const member of members) member.close();
    }
  });
  await stage('idle', async () => {});
  await broker.kill();
});
