/**
 * MirrorMaker 2 copies a topic with its records and configurations, and the committed offsets of a group, to another
 * cluster. Each record must arrive once although the mirror is killed, and the tools must print the same as with JVM
 * Kafka.
 */
import { join } from 'node:path';
import { test } from 'node:test';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { scratchDirectory, writeProperties } from '../harness.ts';
import { JavaProcess } from './java-process.ts';
import { compareWithJvm, type Session } from './transcript.ts';

const RECORDS = 200;
const TIMEOUT_MS = 120_000;

const properties = {
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'group.min.session.timeout.ms': '1000',
};

const replicated = ['', 'checkpoints.topic.', 'heartbeats.topic.', 'offset-syncs.topic.'];
const stored = ['config', 'offset', 'status'].map((kind) => `${kind}.storage.`);

/** Returns the configuration of a mirror from cluster a to cluster b with short intervals. */
function mirrorProperties(a: Session, b: Session): Record<string, string> {
  return {
    clusters: 'a,b',
    'a.bootstrap.servers': a.bootstrapServers,
    'b.bootstrap.servers': b.bootstrapServers,
    'a->b.enabled': 'true',
    'b->a.enabled': 'false',
    'b->a.emit.heartbeats.enabled': 'false',
    topics: 'orders',
    groups: 'readers',
    'tasks.max': '1',
    'sync.group.offsets.enabled': 'true',
    'sync.group.offsets.interval.seconds': '1',
    'emit.checkpoints.interval.seconds': '1',
    'refresh.topics.interval.seconds': '1',
    'refresh.groups.interval.seconds': '1',
    'offset.lag.max': '0',
    'b.exactly.once.source.support': 'enabled',
    'b.session.timeout.ms': '5000',
    'b.heartbeat.interval.ms': '500',
    'b.scheduled.rebalance.max.delay.ms': '0',
    'b.offset.flush.interval.ms': '500',
    'offset.storage.partitions': '2',
    'status.storage.partitions': '2',
    ...Object.fromEntries([...replicated, ...stored].map((topic) => [`${topic}replication.factor`, '1'])),
  };
}

/** Returns a batch of distinct keyed records. */
function batch(part: string): string {
  return Array.from({ length: RECORDS }, (_, i) => `k${i}\t${part} ${i}\n`).join('');
}

/**
 * True if the group's committed offset in the other cluster is `records`, followed at most by the marker of the
 * transaction.
 */
async function hasCaughtUp(s: Session, records: number): Promise<boolean> {
  const { stdout } = await s.tool('consumer-groups', '--describe --group readers', { unrecorded: true });
  const rows = [...stdout.matchAll(/^readers +a\.orders +\d+ +(\d+) +\d+ +(\d+) /gm)];
  const offsets = rows.reduce((sum, [, offset]) => sum + Number(offset), 0);
  return offsets >= records && rows.every(([, , lag]) => Number(lag) <= 1);
}

test('mirrors records and group offsets exactly once as with JVM Kafka', (t) => {
  const script = async (a: Session, b: Session): Promise<void> => {
    const file = await writeProperties(join(await scratchDirectory(t), 'mirror.properties'), mirrorProperties(a, b));
    const jvm = (await requireKafkaJvm(t, 'previous'))!;
    const mirror = (): JavaProcess => new JavaProcess(t, jvm, 'connect-mirror-maker', [file]);
    const say = (part: string) =>
      a.tool('console-producer', '--topic orders --reader-property parse.key=true', {
        input: batch(part),
        unrecorded: true,
      });
    /** Consumes `count` more records in the group. */
    const read = (s: Session, topic: string, count: number) =>
      s.tool('console-consumer', `--topic ${topic} --group readers --from-beginning --max-messages ${count}`, {
        sorted: true,
        timeoutMs: TIMEOUT_MS,
      });
    const caughtUp = (process: JavaProcess, count: number): Promise<void> =>
      process.until(() => hasCaughtUp(b, count), `the group's offset ${count} is mirrored`, TIMEOUT_MS);

    await a.tool('topics', '--create --topic orders --partitions 2 --config retention.ms=86400000');
    await say('first');
    await read(a, 'orders', RECORDS);
    let running = mirror();
    await caughtUp(running, RECORDS);
    await say('second');
    await read(a, 'orders', RECORDS);
    await caughtUp(running, 2 * RECORDS);
    await running.kill();

    await say('third');
    running = mirror();
    // A consumer that moves to the other cluster continues at the group's position.
    await read(b, 'a.orders', RECORDS);
    await running.stop();
    const all = `--topic a.orders --from-beginning --isolation-level read_committed --max-messages ${3 * RECORDS}`;
    await b.tool('console-consumer', `${all} --formatter-property print.key=true --timeout-ms 20000`, { sorted: true });
    for (const s of [a, b]) await s.tool('topics', '--list', { sorted: true });
    await b.tool('topics', '--describe --topic a.orders');
    for (const kind of ['configs', 'offsets', 'status'])
      await b.tool('topics', `--describe --topic mm2-${kind}.a.internal`);
    await b.tool('topics', '--describe --topic a.checkpoints.internal');
    await a.tool('topics', '--describe --topic mm2-offset-syncs.b.internal');
  };

  return compareWithJvm(t, script, { properties, brokers: 2 });
});
