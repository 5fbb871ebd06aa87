/**
 * Commits during rebalances, and of a consumer whose partitions have been with another member meanwhile: they must not
 * move the group back.
 */
import assert from 'node:assert/strict';
import { type ConsumerOptions, Kafka } from '@skarab/client';
import { Scene, take } from '@skarab/client/testing';
import { limitMs, testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { watchdog } from '../../../../tests/harness/delays.ts';
import { until } from '../../../../tests/harness/eventually.ts';

testOnBoth('a record cannot be committed after the consumer has stalled and lost its partition', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const options = await new Scene(kafka).filled('taken-over', 1, 10);
  await using slow = kafka.consumer({ ...options, autoCommit: false, maxPollIntervalMs: limitMs(100) });
  const { value: record } = await slow[Symbol.asyncIterator]().next();
  const other = kafka.consumer(options);
  assert.equal((await take(other, 6)).length, 6);
  await other.close();
  await assert.rejects(slow.commit(record!), { code: 'PARTITION_LOST' });
  assert.equal((await slow.committed([{ topic: 'taken-over', partition: 0 }]))[0]?.offset, 5);
});

testWithFaults(
  'a consumer that is removed from its group while it looks for its offsets joins again',
  async (broker) => {
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
    const options = await new Scene(kafka).filled('removed', 1, 1);
    broker.faults.delay('OffsetFetch', limitMs(300));
    await using consumer = kafka.consumer(options);
    const records = take(consumer, 1);
    await until(() => broker.faults.pending.length === 0);
    await using admin = kafka.admin();
    await admin.removeGroupMembers('removed');
    assert.deepEqual(await records, ['0']);
  },
);

testWithFaults('a commit is not repeated for a partition that was with another member since', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const options = { ...(await new Scene(kafka).filled('regained', 1, 10)), heartbeatIntervalMs: 50 } as const;
  const clientId = 'first';

  await using first = kafka.consumer({
    ...options,
    clientId,
    autoCommit: false,
    retryBackoffMs: 3000,
    retryBackoffMaxMs: 3000,
  });
  const batches = first.batches();
  const { value: batch } = await batches.next();
  broker.faults.fail('OffsetCommit', 'COORDINATOR_LOAD_IN_PROGRESS', { clientId });

  const refused = assert.rejects(first.commit([{ topic: 'regained', partition: 0, offset: 1 }]), {
    code: 'PARTITION_LOST',
  });
  await until(() => broker.faults.pending.length === 0);
  first.subscribe('regained-other');
  batch!.markDone(0);
  void batches.next();
  await until(() => first.assignment.length === 0);
  const other = kafka.consumer(options);
  assert.equal((await take(other, 6)).length, 6);

  await other.close();
  first.subscribe('regained');
  await until(() => first.assignment.length > 0);
  await refused;
  assert.equal((await first.committed([{ topic: 'regained', partition: 0 }]))[0]?.offset, 5);
});

testWithFaults('a consumer commits while its group waits for a member that has crashed', async (broker) => {
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const options = {
    ...(await new Scene(kafka).filled('waiting', 3, 3)),
    partitionAssignmentStrategy: ['cooperative-sticky'],
    sessionTimeoutMs: limitMs(5000),
    heartbeatIntervalMs: 50,
    autoCommit: false,
  } satisfies ConsumerOptions<Buffer, string>;

  await using survivor = kafka.consumer({ ...options, clientId: 'survivor' });
  await using crashed = kafka.consumer({ ...options, clientId: 'crashed' });
  await using added = kafka.consumer(options);
  for (const member of [survivor, crashed]) void take(member, 4);
  await until(() => survivor.assignment.length * crashed.assignment.length === 2);
  const outage = broker.network.cut({ clientId: 'crashed' });
  broker.faults.delay('JoinGroup', 0, { clientId: 'survivor' });
  void take(added, 4);

  // The others have joined, and wait until the session of the third member ends.
  await until(() => broker.faults.pending.length === 0);
  await survivor.commit([{ ...survivor.assignment[0]!, offset: 1 }], { timeoutMs: limitMs(1000) });

  // The coordinator may begin the next generation while a commit is on its way, and the response to JoinGroup may
  // arrive later than the error.
  broker.faults.fail('OffsetCommit', 'ILLEGAL_GENERATION');
  await survivor.commit([{ ...survivor.assignment[0]!, offset: 1 }], { timeoutMs: limitMs(1000) });
  assert.equal(added.assignment.length, 0);
  outage.heal();
});

testWithFaults(
  'a leader that is closed before it has assigned the partitions commits, and leaves at once',
  async (broker) => {
    const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
    const options = {
      ...(await new Scene(kafka).filled('leaderless', 1, 3)),
      partitionAssignmentStrategy: ['cooperative-sticky'],
      heartbeatIntervalMs: 50,
    } satisfies ConsumerOptions<Buffer, string>;
    const leader = kafka.consumer({ ...options, clientId: 'leader' });
    const records = leader[Symbol.asyncIterator]();
    for (let i = 0; i < 3; i++) await records.next();
    broker.faults.delay('Metadata', 300, { clientId: 'leader' });
    await using next = kafka.consumer(options);
    const rest = take(next, 1);
    await until(() => broker.faults.pending.length === 0);
    const closed = leader.close().then(() => 'closed');
    assert.equal(await Promise.race([closed, watchdog(limitMs(5000), 'still closing')]), 'closed');
    assert.deepEqual(await rest, ['2']);
  },
);
