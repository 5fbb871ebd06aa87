/** The events for monitoring: their names, when they are emitted and what they contain. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PartitionAssigner } from 'kafkajs';
import { limitMs, testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { compare, kafkajs, type Library, openLibrary, ours } from './libraries.ts';

function clientsOf(library: Library, bootstrapServers: string, clientId = 'events') {
  const options = {
    brokers: [bootstrapServers],
    clientId,
    requestTimeout: limitMs(500),
    logLevel: library.logLevel.NOTHING,
  };
  const kafka = new library.Kafka(options);
  return { producer: kafka.producer({ maxInFlightRequests: 1 }), admin: kafka.admin(), kafka };
}

test('has all events of kafkajs', () => {
  const [expected, actual] = [kafkajs, ours].map((library) => {
    const { producer, admin, kafka } = clientsOf(library, '127.0.0.1:1');
    return [producer.events, admin.events, kafka.consumer({ groupId: 'events' }).events];
  });
  assert.deepEqual(actual, expected);
});

/** Also assigns a topic that nobody has subscribed to. */
const generous: PartitionAssigner = ({ groupId }) => ({
  name: 'Generous',
  version: 0,
  assign: async ({ members }) =>
    members.map(({ memberId }) => ({
      memberId,
      memberAssignment: ours.AssignerProtocol.MemberAssignment.encode({
        version: 0,
        assignment: { [groupId]: [0], other: [0] },
        userData: Buffer.alloc(0),
      }),
    })),
  protocol: ({ topics }) => ({
    name: 'Generous',
    metadata: ours.AssignerProtocol.MemberMetadata.encode({ version: 0, topics, userData: Buffer.alloc(0) }),
  }),
});

type Listen = (event: string, listener: (event: { payload?: object }) => void) => void;

testWithFaults('emits each event with the fields of kafkajs', async (broker) => {
  await broker.createTopic({ topic: 'other' });

  await compare(async (library, name) => {
    const { producer, admin, kafka } = clientsOf(library, broker.bootstrapServers, name);
    const topic = `events-${name}`;
    await broker.createTopic({ topic, partitions: 1 });

    const consumer = kafka.consumer({
      groupId: topic,
      heartbeatInterval: 20,
      maxWaitTimeInMs: 50,
      partitionAssigners: [generous],
    });

    /** By event, without the kind of client. */
    const fields: Record<string, string> = {};
    const waiting = new Map<string, () => void>();
    const nameOf = (event: string): string => event.slice(event.indexOf('.') + 1);

    const events = [producer, admin, consumer].flatMap((client) =>
      Object.values(client.events as Record<string, string>).map((event) => {
        (client.on as Listen)(event, ({ payload }) => {
          fields[nameOf(event)] = Object.keys(payload ?? {})
            .sort()
            .join();
          waiting.get(event)?.();
        });
        return event;
      }),
    );
    const emitted = (event: string): Promise<void> => new Promise((resolve) => waiting.set(event, resolve));

    await admin.connect();
    await producer.connect();
    // kafkajs queues the second request of the producer, the adapter counts the second one of the admin client.
    await Promise.all([1, 2].map(() => producer.send({ topic, messages: [{ value: 'first' }] })));
    await Promise.all([1, 2].map(() => admin.listTopics()));
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });

    const committed = emitted(consumer.events.COMMIT_OFFSETS);
    const beats = emitted(consumer.events.HEARTBEAT);
    await consumer.run({
      eachMessage: async ({ message }) => {
        if (String(message.value) === 'last') throw new TypeError('wrong');
      },
    });
    await committed;
    await beats;

    const rebalancing = emitted(consumer.events.REBALANCING);
    broker.faults.fail('Heartbeat', 'REBALANCE_IN_PROGRESS', { clientId: name });
    await rebalancing;
    const crashed = emitted(consumer.events.CRASH);
    await producer.send({ topic, messages: [{ value: 'last' }] });
    await crashed;
    broker.faults.delay('ListGroups', limitMs(500) + 500, { clientId: name });

    const late = emitted(admin.events.REQUEST_TIMEOUT);
    const listed = admin.listGroups().catch(() => {});
    await late;
    await listed;
    for (const client of [producer, admin, consumer]) await client.disconnect();
    assert.deepEqual(
      events.filter((event) => !(nameOf(event) in fields)),
      [],
    );

    return fields;
  });
});

testOnBoth('emits the events of a run without a rebalance', (broker) =>
  compare(async (library, name) => {
    const topic = `life-${name}`;
    await broker.createTopic({ topic, partitions: 1 });
    const consumer = clientsOf(library, broker.bootstrapServers, name).kafka.consumer({
      groupId: topic,
      maxWaitTimeInMs: 50,
    });
    const types: string[] = [];
    const { CONNECT, GROUP_JOIN, REBALANCING, STOP, DISCONNECT } = consumer.events;
    for (const event of [CONNECT, GROUP_JOIN, REBALANCING, STOP, DISCONNECT])
      (consumer.on as Listen)(event, () => types.push(event));
    await consumer.connect();
    await consumer.subscribe({ topic });
    await consumer.run({ eachMessage: async () => {} });
    await consumer.disconnect();
    return types;
  }),
);

testWithFaults('emits no HEARTBEAT while a handler hangs, or the coordinator does not respond', async (broker) => {
  await broker.createTopic({ topic: 'hangs', partitions: 1 });
  await broker.produce('hangs', 'a');
  const consumer = openLibrary(ours, broker).consumer({ groupId: 'hangs', heartbeatInterval: 20 });
  let [events, responses] = [0, 0];
  consumer.on(consumer.events.HEARTBEAT, () => events++);
  consumer.on(consumer.events.REQUEST, ({ payload }) => (responses += Number(payload.apiName === 'Heartbeat')));
  const [begun, release] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  await consumer.subscribe({ topic: 'hangs', fromBeginning: true });
  await consumer.run({
    eachMessage: () => {
      begun.resolve();
      return release.promise;
    },
  });
  const during = async (count: number): Promise<number> => {
    const before = { events, responses };
    await eventually(async () => assert.ok(responses >= before.responses + count));
    return events - before.events;
  };

  try {
    await begun.promise;
    assert.ok((await during(6)) <= 1);
    release.resolve();
    await eventually(async () => assert.ok((await during(2)) > 0));
    broker.faults.delay('Heartbeat', 300, { times: 100 });
    await during(1);
    const before = { events, responses };
    await during(2);
    assert.ok(events - before.events <= responses - before.responses + 1);
  } finally {
    release.resolve();
    broker.faults.clear();
    await consumer.disconnect();
  }
});
