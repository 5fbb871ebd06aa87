/**
 * MirrorSourceConnector of both sides, with its default settings. It copies a topic to another name in the same broker.
 */
import { randomBytes } from 'node:crypto';
import { type ConnectCase, recordsIn, remove, throughput } from './measure.ts';

const BYTES = 'org.apache.kafka.connect.converters.ByteArrayConverter';
/** Half of each value is random, as in the other scenarios. */
const VALUES = Array.from({ length: 256 }, () => randomBytes(384).toString('base64').padEnd(1024, 'x'));

/** Mirroring is so much faster than the other cases that it needs more records. */
const FACTOR = 3;

function mirrorCase(name: string, compression: 'none' | 'lz4', partitions: number, isDistant = false): ConnectCase {
  const place = partitions === 1 ? 'one partition' : `${partitions} partitions`;

  return {
    name,
    about: `records of 1 KiB in ${place}, compression ${compression}${isDistant ? ', from a source that is 100 ms away' : ''}`,
    ...(isDistant && { isWarm: true }),
    async prepare({ kafka, admin, count }) {
      await admin.createTopics({ name, partitions });
      await using producer = kafka.producer({ compression, batchSize: 65_536 });
      for (let index = 0; index < FACTOR * count; index++)
        if (!producer.write({ topic: name, value: VALUES[index % VALUES.length]! })) await producer.drained();
    },
    async run(stage, worker, alias) {
      await worker.rest.call('PUT', `/connectors/${alias}/config`, {
        'connector.class': 'org.apache.kafka.connect.mirror.MirrorSourceConnector',
        'source.cluster.alias': alias,
        'source.cluster.bootstrap.servers': isDistant ? stage.distantServers : stage.bootstrapServers,
        'target.cluster.alias': 'target',
        'target.cluster.bootstrap.servers': stage.bootstrapServers,
        topics: name,
        'replication.factor': '1',
        'offset-syncs.topic.replication.factor': '1',
        'sync.topic.acls.enabled': 'false',
        'key.converter': BYTES,
        'value.converter': BYTES,
        'header.converter': BYTES,
        // Otherwise the JVM would store the records without compression.
        'producer.override.compression.type': compression,
      });

      const results = await throughput(worker, alias, FACTOR * stage.count, () =>
        recordsIn(stage, `${alias}.${name}`, partitions),
      );
      await remove(stage, worker, alias, `${alias}.${name}`);
      return results;
    },
  };
}

export const mirrorCases: readonly ConnectCase[] = [
  mirrorCase('mirror-lz4', 'lz4', 4),
  mirrorCase('mirror-plain', 'none', 4),
  mirrorCase('mirror-distant', 'none', 1, true),
];
