/**
 * Kills a broker repeatedly under load. No acknowledged record may be lost, duplicated or moved.
 *
 * The environment variables KILLS (default 20) and SEED are optional.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { simulateDelay } from '../../harness/delays.ts';
import { startBrokerProcess } from '../../harness/kafka-jvm/jvm.ts';
import { connectTo, type Distribution, scratchDirectory, startBroker } from '../../harness/raw-client/brokers.ts';
import { SEED } from '../../harness/seeds.ts';
import { assertFasterThan } from '../../harness/time-limits.ts';
import { AcknowledgedChanges } from './acknowledged-changes.ts';
import { brokerUnderTest } from './broker-under-test.ts';
import { PartitionLedger } from './ledger.ts';
import { wrapped } from './limits.ts';
import { type LoadControl, LoadingProducer } from './load.ts';
import { createTopics, type TopicPlan, waitForCoordinator } from './topics.ts';
import { verifyPartition } from './verify.ts';

const KILLS = Number(process.env['KILLS'] ?? 20);
const MAX_RESTART_MS = 15_000;
const GROUPS = ['group-a', 'group-b', 'group-c'];

const smallSegments = { 'segment.bytes': '1048576' };
const plans: readonly TopicPlan[] = [
  { name: 'plain', partitions: 6, configs: smallSegments },
  { name: 'packed', partitions: 3, configs: { 'compression.type': 'lz4', ...smallSegments } },
  { name: 'wide', partitions: 24 },
];

/** Kills the broker while it starts, usually during recovery. */
async function killDuringStart(
  distribution: Distribution,
  dataDir: string,
  scripts: string,
  delayMs: number,
): Promise<void> {
  const limited = wrapped(distribution, scripts, '', `exec timeout --signal=KILL ${delayMs / 1000}`);
  const broker = await startBrokerProcess(limited, { dataDir, format: false }).catch(() => undefined);
  if (broker === undefined) return;
  // The start took less time. Killing the wrapper script would leave the broker running, so waits for the script's
  // timeout.
  await simulateDelay(delayMs);
  await broker.kill();
}

test(`no acknowledged record is lost after ${KILLS} kills under load`, async (t) => {
  t.diagnostic(`SEED=${SEED}`);
  const random = seededRandom(SEED);
  const distribution = await brokerUnderTest();
  const dataDir = await scratchDirectory(t);
  const scripts = await scratchDirectory(t);
  const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
  const ledgers = plans.flatMap(({ name, partitions }) =>
    Array.from({ length: partitions }, (_, i) => new PartitionLedger(name, i, codecs[i % codecs.length]!)),
  );

  const producers = [0, 1, 2].map(
    (n) =>
      new LoadingProducer(
        ledgers.filter((_, i) => i % 3 === n),
        SEED + n,
      ),
  );
  const changes = new AcknowledgedChanges('plain', GROUPS);
  const restartsMs: number[] = [];

  for (let round = 0, isLast = false; !isLast; round++) {
    if (round > 0 && round % 4 === 0) await killDuringStart(distribution, dataDir, scripts, 150 + random.int(600));
    isLast = round === KILLS;
    const startedAt = performance.now();
    const broker = await startBroker(t, distribution, { dataDir, format: round === 0 });
    const client = await connectTo(t, broker.port);

    if (round === 0) {
      await createTopics(client, plans);
      await waitForCoordinator(client, GROUPS[0]!);
    } else {
      await changes.verify(client);
      restartsMs.push(Math.round(performance.now() - startedAt));
      // Reads all records only at the end; before that, only new ones.
      for (const ledger of ledgers) await verifyPartition(client, ledger, isLast ? 0 : ledger.readBack);
    }

    client.close();
    if (isLast) {
      await broker.stop();
      break;
    }

    const control: LoadControl = { stopped: false };
    const load = Promise.all([
      ...producers.map((producer) => producer.run(broker.port, control)),
      changes.run(broker.port, control),
    ]);
    await Promise.race([simulateDelay(250 + random.int(700)), load]);
    await broker.kill();
    control.stopped = true;
    await load;
  }

  const records = ledgers.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  const forgotten = ledgers.reduce((sum, ledger) => sum + ledger.forgotten, 0);
  const slowest = Math.max(...restartsMs);
  t.diagnostic(
    `${records} records acknowledged, ${changes.topicCount} topics, ${forgotten} forgotten duplicates; slowest restart ${slowest} ms`,
  );
  assert(records > restartsMs.length * 100, 'too few records');
  assertFasterThan(MAX_RESTART_MS, slowest, 'a restart');
});
