/**
 * Damages the files of partitions while the broker is down, after a kill -9 and after a clean shutdown.
 *
 * If the records themselves are intact, all of them must be readable after the restart; otherwise, all records before
 * the damage. Recovery does not read every segment, so that damage in older ones may reach a client, but only as an
 * error or as a batch with a wrong checksum, never as different records. The partition must accept further batches.
 */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { connectTo, scratchDirectory, startBroker } from '../../harness/raw-client/brokers.ts';
import { SEED } from '../../harness/seeds.ts';
import { brokerUnderTest } from './broker-under-test.ts';
import { damages } from './damage.ts';
import { appendAt, BATCH_RECORDS, fill, RECORDS, type Remains, readRemains, smallSegmentTopic } from './filled-log.ts';
import { createTopics } from './topics.ts';

const TOPIC = 'damaged';

/**
 * `all`: all records are readable. `prefix`: at least those before the last segment. `detectable`: the damage causes an
 * error or a wrong checksum, but no wrong records.
 */
type Expectation = 'all' | 'prefix' | 'detectable';

interface Case {
  readonly damage: keyof typeof damages;
  readonly expect: Expectation;
}

const all = (...names: (keyof typeof damages)[]): Case[] => names.map((damage) => ({ damage, expect: 'all' }));
const prefix = (...names: (keyof typeof damages)[]): Case[] => names.map((damage) => ({ damage, expect: 'prefix' }));
const detectable = (...names: (keyof typeof damages)[]): Case[] =>
  names.map((damage) => ({ damage, expect: 'detectable' }));

const harmless = all(
  'nothing',
  'noIndexes',
  'noIndexOfFirst',
  'oddIndexes',
  'emptyIndexes',
  'leftoverDeleted',
  'leftoverCleaned',
  'leftoverSwap',
  'strangeFiles',
  'noSnapshots',
  'randomSnapshots',
);

const afterKill: readonly Case[] = [
  ...harmless,
  ...all('zeroTail', 'garbageTail', 'garbageTail', 'zeroIndexes', 'randomIndexes', 'randomIndexes'),
  ...prefix('cutTail', 'cutTail', 'cutTail', 'cutTail', 'cutTailToNothing'),
  ...prefix('flipInLastSegment', 'flipInLastSegment', 'flipLengthInLastSegment', 'flipLengthInLastSegment'),
  ...prefix('unknownMagic', 'oldestMagic'),
  ...prefix('flipBaseOffsetInLastSegment', 'flipBaseOffsetInLastSegment', 'flipBaseOffsetInLastSegment'),
  ...detectable('flipInFirstSegment', 'flipLengthInFirstSegment'),
];

const afterStop: readonly Case[] = [
  ...harmless,
  ...prefix('cutTail', 'cutTail', 'cutTailToNothing'),
  ...detectable('flipInLastSegment', 'flipInFirstSegment', 'flipInFirstSegment'),
  ...detectable('flipLengthInFirstSegment', 'flipLengthInFirstSegment', 'flipLengthInFirstSegment'),
  ...all('randomIndexes', 'randomIndexes', 'zeroIndexes'),
];

/** After a clean shutdown, Kafka reads the tail of a log without validation, and may refuse to start. */
const mayPreventStart: readonly Case[] = [
  ...prefix('garbageTail', 'zeroTail'),
  ...detectable('flipLengthInLastSegment', 'unknownMagic', 'oldestMagic'),
];

const RECORDS_BEFORE_LAST_SEGMENT = (RECORDS / 3) * 2;

async function damageAndRestart(t: TestContext, cases: readonly Case[], end: 'kill' | 'stop'): Promise<void> {
  t.diagnostic(`SEED=${SEED}`);
  const random = seededRandom(SEED);
  const distribution = await brokerUnderTest();
  const dataDir = await scratchDirectory(t);
  const first = await startBroker(t, distribution, { dataDir });
  const writer = await connectTo(t, first.port);
  await createTopics(writer, [smallSegmentTopic(TOPIC, cases.length)]);
  await fill(writer, TOPIC, cases.length);
  await first[end]();

  for (const [partition, { damage }] of cases.entries())
    damages[damage](join(dataDir, `${TOPIC}-${partition}`), random);

  const second = await startBroker(t, distribution, { dataDir, format: false });
  const reader = await connectTo(t, second.port);
  for (const [partition, { damage, expect }] of cases.entries()) {
    await t.test(`partition ${partition}: ${damage}`, async () => {
      const remains = await readRemains(reader, TOPIC, partition);
      judge(remains, expect);
      if (expect === 'all' || expect === 'prefix') await appendMore(reader, partition, remains);
    });
  }

  await t.test('removes leftover files', () => {
    const left = cases.flatMap((_, partition) =>
      readdirSync(join(dataDir, `${TOPIC}-${partition}`)).filter((name) => /\.(?:cleaned|swap)$/.test(name)),
    );
    assert.deepEqual(left, []);
    assert(existsSync(join(dataDir, `${TOPIC}-0`, '00000000000000000000.log')));
  });
  await second.stop();
}

function judge(remains: Remains, expect: Expectation): void {
  const clean = { wrong: [], damaged: [], stuck: undefined };
  const { intact, damaged, wrong, right, highWatermark, stuck } = remains;
  if (expect === 'detectable') {
    assert.deepEqual(wrong, [], JSON.stringify(remains));
    assert(
      right === RECORDS || damaged.length > 0 || stuck !== undefined || highWatermark < RECORDS,
      JSON.stringify(remains),
    );
    return;
  }
  assert.deepEqual({ wrong, damaged, stuck }, clean, JSON.stringify(remains));
  assert.equal(right, intact);
  assert.equal(highWatermark, intact);
  if (expect === 'all') assert.equal(intact, RECORDS);
  else assert(intact >= RECORDS_BEFORE_LAST_SEGMENT && intact <= RECORDS, `${intact} records`);
}

/** Appends a batch with the sequence number after the last remaining record. */
async function appendMore(
  client: Awaited<ReturnType<typeof connectTo>>,
  partition: number,
  { intact }: Remains,
): Promise<void> {
  await appendAt(client, TOPIC, new Map([[partition, intact]]), Date.now());
  const again = await readRemains(client, TOPIC, partition);
  assert.equal(again.intact, intact + BATCH_RECORDS, JSON.stringify(again));
  assert.equal(again.highWatermark, again.intact);
}

/** Damages one of two partitions. The broker must either start, or fail with an error that names the file. */
async function failOrServe(t: TestContext, { damage, expect }: Case): Promise<void> {
  const random = seededRandom(SEED);
  const distribution = await brokerUnderTest();
  const dataDir = await scratchDirectory(t);
  const first = await startBroker(t, distribution, { dataDir });
  const writer = await connectTo(t, first.port);
  await createTopics(writer, [smallSegmentTopic(TOPIC, 2)]);
  await fill(writer, TOPIC, 2);
  await first.stop();
  const directory = join(dataDir, `${TOPIC}-1`);
  damages[damage](directory, random);

  let expected = expect;
  let outcome = await startBroker(t, distribution, { dataDir, format: false }).catch((error: Error) => error.message);
  if (typeof outcome === 'string') {
    assert.match(outcome, new RegExp(`${TOPIC}-1/0{18}80`), outcome);
    assert.doesNotMatch(outcome, /ReferenceError|TypeError|AssertionError/, outcome);
    // As an operator would, forces a recovery like the one after a crash.
    rmSync(join(dataDir, '.kafka_cleanshutdown'), { force: true });
    outcome = await startBroker(t, distribution, { dataDir, format: false });
    expected = 'prefix';
  }

  const reader = await connectTo(t, outcome.port);
  judge(await readRemains(reader, TOPIC, 0), 'all');
  const remains = await readRemains(reader, TOPIC, 1);
  judge(remains, expected);
  if (expected === 'prefix') await appendMore(reader, 1, remains);
  await outcome.stop();
}

test('recovers from files damaged after kill -9', (t) => damageAndRestart(t, afterKill, 'kill'));
test('recovers from files damaged after a clean shutdown', (t) => damageAndRestart(t, afterStop, 'stop'));
for (const damaged of mayPreventStart) {
  test(`recovers from ${damaged.damage} after a clean shutdown, or reports the file`, (t) => failOrServe(t, damaged));
}
