/** The admin client and that of kafkajs against one broker. */

import assert from 'node:assert/strict';
import { testOnBoth, testWithFaults } from '../../../../tests/harness/client-tests/both-brokers.ts';
import { untilPartitions } from '../../../../tests/harness/client-tests/topics.ts';
import { compare, openLibrary, ours } from './libraries.ts';

function comparable(key: string, value: unknown): unknown {
  // kafkajs joins a group to set its offsets, which leaves the type of the protocol.
  if (key === 'protocolType') return undefined;
  // JVM Kafka lists partitions in the order of a hash table. kafkajs keeps that order; the adapter sorts them.
  const numberOf = (item: { partition?: number; partitionId?: number }) => item.partition ?? item.partitionId ?? 0;
  return Array.isArray(value) ? value.toSorted((a, b) => numberOf(a) - numberOf(b)) : value;
}

testOnBoth('creates, changes, describes and deletes topics', (broker) =>
  compare(async (library, name) => {
    const admin = openLibrary(library, broker).admin();
    await admin.connect();
    const topic = `administered-${name}`;
    const hidden = (value: unknown): unknown =>
      value === undefined ? undefined : JSON.parse(JSON.stringify(value, comparable).replaceAll(topic, 'TOPIC'));
    const results: unknown[] = [];

    const note = async (call: Promise<unknown>): Promise<void> => {
      results.push(
        await call.then(hidden, (error) => {
          const { name: errorName, type, code, retriable, errors, partitions } = error;
          const inner = errors?.map((one: typeof error) => ({
            name: one.name,
            type: one.type,
            topic: hidden(one.topic),
          }));
          return { errorName, type, code, retriable, inner, partitions: hidden(partitions) };
        }),
      );
    };

    const configEntries = [{ name: 'retention.ms', value: '86400000' }];
    // kafkajs fails to wait for leaders if the broker does not know the topic yet.
    const waitForLeaders = library === ours;
    await note(admin.createTopics({ topics: [{ topic, numPartitions: 2, configEntries }], waitForLeaders }));
    await untilPartitions(broker, topic, 2);
    await note(admin.createTopics({ topics: [{ topic }] }));

    await note(admin.createTopics({ topics: [{ topic: 'no/name' }] }));
    await note(admin.createPartitions({ topicPartitions: [{ topic, count: 3 }] }));
    await untilPartitions(broker, topic, 3);
    await note(admin.createPartitions({ topicPartitions: [{ topic, count: 1 }] }));
    await note(admin.fetchTopicMetadata({ topics: [topic] }));
    await note(admin.listTopics().then((topics) => topics.includes(topic)));
    await note(admin.describeCluster());
    await note(admin.fetchTopicOffsets(topic));
    await note(admin.fetchTopicOffsetsByTimestamp(topic, 5));

    const resource = { type: library.ConfigResourceTypes.TOPIC, name: topic };
    await note(
      admin.describeConfigs({ resources: [{ ...resource, configNames: ['retention.ms'] }], includeSynonyms: true }),
    );

    await note(admin.alterConfigs({ resources: [{ ...resource, configEntries }], validateOnly: false }));
    await note(
      admin.alterConfigs({
        resources: [{ ...resource, configEntries: [{ name: 'x', value: 'y' }] }],
        validateOnly: false,
      }),
    );
    await note(admin.listPartitionReassignments({}));

    const groupId = topic;
    await note(admin.setOffsets({ groupId, topic, partitions: [{ partition: 1, offset: '0' }] }));
    await note(admin.fetchOffsets({ groupId, topics: [topic] }));
    await note(admin.resetOffsets({ groupId, topic, earliest: true }));
    await note(admin.fetchOffsets({ groupId }));

    await note(admin.describeGroups([groupId]));
    await note(admin.listGroups().then(({ groups }) => groups.find((group) => group.groupId === groupId)));
    await note(admin.deleteGroups([groupId]));
    await note(admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '0' }] }));
    await note(admin.deleteTopicRecords({ topic, partitions: [{ partition: 9, offset: '0' }] }));
    await note(admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '99' }] }));
    await note(admin.deleteTopics({ topics: [topic] }));
    await admin.disconnect();
    return results;
  }),
);

testWithFaults(
  'looks up the end before the time, so that no message is written between the results',
  async (broker) => {
    const topic = 'end-before-time';
    await broker.createTopic({ topic, partitions: 1 });
    const asked = new Set<bigint>();
    broker.faults.dropConnection('ListOffsets', {
      when: ({ topics }) => {
        if (topics[0]?.name === topic) asked.add(topics[0].partitions[0]!.timestamp);
        return false;
      },
    });
    const admin = openLibrary(ours, broker).admin();
    await admin.connect();
    const offsets = await admin.fetchTopicOffsetsByTimestamp(topic, 1000);
    await admin.disconnect();
    assert.deepEqual(offsets, [{ partition: 0, offset: '0' }]);
    assert.deepEqual([...asked], [-1n, 1000n]);
  },
);
