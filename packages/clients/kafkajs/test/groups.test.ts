/** Groups with members of both libraries, and with assigners of the application. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka, logLevel, PartitionAssigners } from '@skarab/kafkajs';
import { startBroker } from '@skarab/testing';
import type { PartitionAssigner } from 'kafkajs';
import { limitMs, testOnBoth } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { simulateDelay } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';
import { assertFasterThan } from '../../../../tests/harness/time-limits.ts';
import { compare, kafkajs, type Library, openLibrary, ours } from './libraries.ts';

testOnBoth('members with kafkajs, with the adapter and with the protocol `consumer` share a group', async (broker) => {
  const topic = 'shared';
  await broker.createTopic({ topic, partitions: 4 });
  const owners = new Map<string, number[]>();
  const shared = Promise.withResolvers<void>();
  const classic = { heartbeatInterval: 50 };

  const members = [
    [kafkajs, classic],
    [ours, classic],
    [ours, { groupProtocol: 'consumer' }],
  ].map(([library, options], i) => {
    const common = { groupId: topic, maxWaitTimeInMs: 50, rebalanceTimeout: limitMs(1000) };
    const consumer = openLibrary(library as Library, broker).consumer({ ...common, ...options });
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
      owners.set(String(i), payload.memberAssignment[topic] ?? []);
      const sizes = [...owners.values()].map(({ length }) => length);
      if (sizes.sort().join() === '1,1,2') shared.resolve();
    });
    return consumer;
  });

  for (const member of members) {
    await member.subscribe({ topic });
    await member.run({ eachMessage: async () => {} });
  }

  await shared.promise;
  assert.deepEqual([...owners.values()].flat().sort(), [0, 1, 2, 3]);

  const described = await members[2]!.describeGroup();
  assert.deepEqual([described.protocolType, described.members.length], ['consumer', 3]);
  await Promise.all(members.map((member) => member.disconnect()));
});

testOnBoth(
  'members keep reading their partitions in rebalances with the broker’s or cooperative assignments',
  async (broker) => {
    const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
    const cooperative = { partitionAssigners: [PartitionAssigners.cooperativeSticky], heartbeatInterval: 50 };

    for (const [groupProtocol, options] of [
      ['consumer', { groupProtocol: 'consumer' }],
      ['cooperative-sticky', cooperative],
    ] as const) {
      const topic = `kept.${groupProtocol}`;
      await broker.createTopic({ topic, partitions: 3 });
      const events: unknown[] = [];

      /** Joins the group, and resolves once the member has this number of partitions. */
      const join = async (count: number): Promise<{ disconnect(): Promise<void> }> => {
        const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 50, ...options });
        const isAssigned = Promise.withResolvers<void>();
        consumer.on(consumer.events.REBALANCING, () => events.push(['gives up partitions', count]));
        consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
          if (payload.memberAssignment[topic]?.length !== count) return;
          events.push([payload.groupProtocol, count]);
          isAssigned.resolve();
        });
        // Part of the name, in other letters.
        await consumer.subscribe({ topic: new RegExp(`^KEPT\\.${groupProtocol.slice(0, 6)}`, 'i') });
        await consumer.run({ eachMessage: async () => {} });
        await isAssigned.promise;
        return consumer;
      };

      const members = [await join(3), await join(1)];
      assert.deepEqual(events, [
        [groupProtocol, 3],
        ['gives up partitions', 3],
        [groupProtocol, 1],
      ]);
      await Promise.all(members.map((member) => member.disconnect()));
    }

    assert.throws(() => kafka.consumer({ groupId: 'g', groupProtocol: 'consumer', sessionTimeout: 1000 }), {
      message: 'Remove sessionTimeout: with groupProtocol "consumer", the broker has this setting',
    });
  },
);

testOnBoth(
  'a consumer without subscriptions joins its group, as that of a NestJS client that only sends',
  async (broker) => {
    const run = async (library: Library, groupId: string, options = {}): Promise<unknown[]> => {
      const consumer = openLibrary(library, broker).consumer({ groupId, maxWaitTimeInMs: 50, ...options });
      const events: unknown[] = [];
      consumer.on(consumer.events.CRASH, ({ payload }) => events.push(payload.error.message));
      consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => events.push(payload.memberAssignment));
      await consumer.run({ eachMessage: async () => {} });
      // The types forbid it, but kafkajs ignores these calls.
      for (const name of ['pause', 'resume', 'commitOffsets'] as const) await (consumer[name] as () => unknown)();
      await consumer.disconnect();
      return events;
    };
    const expected = await run(kafkajs, 'idle-original');
    assert.deepEqual(await run(ours, 'idle-adapter'), expected);
    assert.deepEqual(await run(ours, 'idle-broker', { groupProtocol: 'consumer' }), expected);
  },
);

testOnBoth('a consumer goes on after a commit for a partition that another member has', async (broker) => {
  const topic = 'lost';
  await broker.createTopic({ topic, partitions: 1 });
  await broker.produce(topic, 'a');
  const consumer = openLibrary(ours, broker).consumer({ groupId: topic, retry: { initialRetryTime: 10 } });
  const crashes: unknown[] = [];
  consumer.on(consumer.events.CRASH, ({ payload }) => crashes.push(payload.error));
  await consumer.subscribe({ topic, fromBeginning: true });
  let partition = 1;
  await consumer.run({
    autoCommit: false,
    eachMessage: () => consumer.commitOffsets([{ topic, partition: partition--, offset: '1' }]),
  });
  await broker.untilConsumed(topic);
  assert.deepEqual(crashes, []);
  await consumer.disconnect();
});

testOnBoth('a partition continues at once after a seek', async (broker) => {
  const topic = 'resumed';
  await broker.createTopic({ topic, partitions: 1 });
  const consumer = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING }).consumer({
    groupId: topic,
  });
  let received = 0;
  let onReceived = (): void => {};

  const next = (): Promise<void> =>
    new Promise((resolve) => {
      onReceived = resolve;
    });

  await consumer.subscribe({ topic, fromBeginning: true });
  await broker.produce(topic, 'a');
  const first = next();
  await consumer.run({
    eachMessage: async () => {
      received++;
      onReceived();
    },
  });
  await first;

  const startMs = performance.now();
  for (let i = 0; i < 3; i++) {
    // A request for the next message is in flight by now.
    await simulateDelay(50);
    const again = next();
    consumer.seek({ topic, partition: 0, offset: '0' });
    await again;
  }

  assert.equal(received, 4);
  assertFasterThan(limitMs(1300), performance.now() - startMs, 'three seeks');
  await consumer.disconnect();
});

test('a seek waits for the fetch in flight, so a fetch waits 500 ms by default instead of 5 s', async () => {
  await using broker = await startBroker({ topics: ['idle'] });
  const waitsMs: number[] = [];
  broker.faults.delay('Fetch', 0, { when: ({ maxWaitMs }) => waitsMs.push(maxWaitMs) > 0 });
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: 'idle' });
  await consumer.subscribe({ topic: 'idle' });
  await consumer.run({ eachMessage: async () => {} });
  await until(() => waitsMs.length > 0);
  await consumer.disconnect();
  assert.equal(waitsMs[0], 500);
});

/** As NestJS does it: version 1 without the fields of that version, and data of the application. */
const reversed =
  (version: number, seen: unknown[]): PartitionAssigner =>
  ({ cluster }) => ({
    name: 'Reversed',
    version,
    async assign({ members, topics }) {
      const { MemberAssignment, MemberMetadata } = ours.AssignerProtocol;
      seen.push(...members.map(({ memberMetadata }) => MemberMetadata.decode(memberMetadata)?.userData.toString()));
      const assignment = Object.fromEntries(
        topics.map((topic) => [
          topic,
          cluster
            .findTopicPartitionMetadata(topic)
            .map(({ partitionId }) => partitionId)
            .sort()
            .reverse(),
        ]),
      );
      return members.map(({ memberId }) => ({
        memberId,
        memberAssignment: MemberAssignment.encode({ version, assignment, userData: Buffer.alloc(0) }),
      }));
    },
    protocol({ topics }) {
      const userData = Buffer.from('{"previous":{}}');
      return { name: 'Reversed', metadata: ours.AssignerProtocol.MemberMetadata.encode({ version, topics, userData }) };
    },
  });

testOnBoth('assigners of the application see the data of all members', (broker) =>
  compare(async (library, name) => {
    const topic = `assigned-${name}`;
    await broker.createTopic({ topic, partitions: 3 });
    const seen: unknown[] = [];
    const consumer = openLibrary(library, broker).consumer({
      groupId: topic,
      maxWaitTimeInMs: 50,
      partitionAssigners: [reversed(1, seen)],
    });
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
      seen.push(payload.memberAssignment[topic], payload.groupProtocol);
    });
    await consumer.subscribe({ topic });
    await consumer.run({ eachMessage: async () => {} });
    await consumer.disconnect();
    return seen;
  }),
);

test('encodes the data of members like kafkajs', () => {
  const { MemberMetadata, MemberAssignment } = kafkajs.AssignerProtocol;
  const metadata = { version: 1, topics: ['a', 'b'], userData: Buffer.from('x') };
  const assignment = { version: 2, assignment: { a: [0, 2], b: [] }, userData: Buffer.alloc(0) };
  const [ourMetadata, ourAssignment] = [ours.AssignerProtocol.MemberMetadata, ours.AssignerProtocol.MemberAssignment];
  assert.deepEqual(ourMetadata.encode(metadata), MemberMetadata.encode(metadata));
  assert.deepEqual(ourAssignment.encode(assignment), MemberAssignment.encode(assignment));
  assert.deepEqual(ourMetadata.decode(MemberMetadata.encode(metadata)), metadata);
  assert.deepEqual(ourAssignment.decode(MemberAssignment.encode(assignment)), assignment);
  assert.equal(ourAssignment.decode(Buffer.alloc(0)), null);
});

testOnBoth('a header named __proto__ is a header like any other', async (broker) => {
  const topic = 'odd-header';
  await broker.createTopic({ topic });
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: topic })];
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'v', headers: { ['__proto__']: 'x' } }] });
  await consumer.subscribe({ topic, fromBeginning: true });
  const received = Promise.withResolvers<object>();
  await consumer.run({ eachMessage: async ({ message }) => received.resolve(message.headers!) });
  assert.equal(String(Object.entries(await received.promise)), '__proto__,x');
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
});
