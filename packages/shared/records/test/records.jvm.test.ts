/**
 * Compares batches, codecs, message sets and validation with Kafka's own classes, in both directions.
 */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';
import { SEED } from '../../../../tests/harness/seeds.ts';
import {
  type AppendOptions,
  buildBatch,
  buildControlBatch,
  buildEndTransactionMarkerBatch,
  type CompressionType,
  ControlRecordType,
  compressionTypes,
  iterateBatches,
  parseControlRecordType,
  parseEndTransactionMarker,
  RecordBatch,
  type SimpleRecord,
  validateAndAssignOffsets,
} from '../src/index.ts';
import { dumpBatches, dumpMessageSets, headerText, RecordsOracle, recordLines } from './oracle.ts';
import { randomRecord } from './random-records.ts';

const NOW = 1_700_000_000_000;
const levels: Record<CompressionType, readonly (number | undefined)[]> = {
  none: [undefined],
  gzip: [undefined, -1, 1, 2, 3, 4, 5, 6, 7, 8, 9],
  snappy: [undefined],
  lz4: [undefined, ...Array.from({ length: 17 }, (_, i) => i + 1)],
  zstd: [undefined, -131072, -5, 1, 7, 19, 22],
};

function randomBatch(
  random: Random,
  compression: CompressionType,
  level: number | undefined,
  count: number,
): Uint8Array {
  const isIdempotent = random.int(2) === 0;
  const baseOffset = random.int(3) ? random.int(2 ** 50) : 0;
  let offset = baseOffset;
  const records: SimpleRecord[] = [];
  for (let i = 0; i < count; i++) {
    if (random.int(20) === 0) offset += random.int(100);
    const record = randomRecord(random, random.int(10) ? NOW : random.int(2 ** 42), count > 100 ? 9 : 16);
    records.push({ ...record, offset: offset++ });
  }

  return buildBatch({
    records,
    baseOffset,
    compression,
    compressionLevel: level,
    partitionLeaderEpoch: random.int(1000) - 1,
    ...(random.int(4) ? {} : { logAppendTimeMs: NOW }),
    ...(random.int(5) ? {} : { deleteHorizonMs: NOW - 50 }),
    ...(random.int(5) ? {} : { lastOffset: offset + 10 }),
    ...(isIdempotent
      ? {
          producerId: random.int(2 ** 45),
          producerEpoch: random.int(32768),
          baseSequence: random.int(2) ? 0x7fffffff - random.int(9) : random.int(1000),
          isTransactional: random.int(2) === 0,
        }
      : {}),
  });
}

/** Returns a batch as a client may send it, sometimes with errors. */
function randomAppend(random: Random): { bytes: Uint8Array; options: AppendOptions } {
  const compression = compressionTypes[random.int(compressionTypes.length)]!;
  const isKeyless = random.int(4) === 0;
  const isOdd = random.int(4) === 0;
  const records = Array.from({ length: 1 + random.int(30) }, (_, i) => {
    const timestamp = isOdd && random.int(5) === 0 ? [-1, 0, NOW * 2, NOW - 200_000][random.int(4)]! : NOW - 1000 + i;
    const key = isKeyless && random.int(3) === 0 ? null : Buffer.from(`key ${i}`);
    return { ...randomRecord(random, 0, 10), key, timestamp };
  });
  const targets = ['producer', 'uncompressed', ...compressionTypes.slice(1)] as const;
  const targetCompression = random.int(2) ? 'producer' : targets[random.int(targets.length)]!;
  const origin = random.int(3) ? 'client' : 'coordinator';

  // Kafka keeps wrong offsets of uncompressed records, and fails for those of compressed ones unless it recompresses.
  const isRecompressed = targetCompression !== 'producer' && targetCompression !== compression;
  const hasGaps = compression !== 'none' && isRecompressed && random.int(4) === 0;

  const bytes = buildBatch({
    records: hasGaps ? records.map((record, i) => ({ ...record, offset: i * 2 })) : records,
    ...(hasGaps ? { lastOffset: records.length - 1 } : {}),
    compression,
    isControlBatch: compression === 'none' && random.int(4) === 0,
    partitionLeaderEpoch: random.int(3),
    ...(random.int(12) ? {} : { logAppendTimeMs: NOW - 7 }),
    ...(random.int(3)
      ? {}
      : { producerId: 9, producerEpoch: 1, baseSequence: random.int(10) - (origin === 'client' ? 1 : 0) }),
  });

  return {
    bytes: origin === 'client' && random.int(6) === 0 ? misreported(random, bytes) : bytes,
    options: {
      offsetStart: random.int(2 ** 40),
      nowMs: NOW,
      timestampType: random.int(3) ? 'CreateTime' : 'LogAppendTime',
      timestampBeforeMaxMs: random.int(2) ? 100_000 : Number.MAX_SAFE_INTEGER,
      timestampAfterMaxMs: 3_600_000,
      compactedTopic: random.int(2) === 0,
      topicPartition: 'topic-0',
      leaderEpoch: random.int(100),
      origin,
      targetCompression,
      maxMessageBytes: Number.MAX_SAFE_INTEGER,
    },
  };
}

/** Returns the batch with a wrong record count or offset range, and a valid CRC. */
function misreported(random: Random, bytes: Uint8Array): Uint8Array {
  const changed = Buffer.from(bytes);
  const field = random.int(2) ? 23 : 57;
  changed.writeInt32BE(changed.readInt32BE(field) + [-100, -1, 1][random.int(3)]!, field);
  new RecordBatch(changed).stampCrc();
  return changed;
}

function outcome({ bytes, options }: { bytes: Uint8Array; options: AppendOptions }): string[] {
  const result = validateAndAssignOffsets(Buffer.from(bytes), options);
  if (!result.ok) {
    const errors = result.recordErrors.map(({ batchIndex, message }) => `at ${batchIndex} ${message}`);
    return [`failed ${result.error} ${result.message}`, ...errors];
  }
  const batch = new RecordBatch(result.bytes);
  const first = `valid ${result.lastOffset} ${result.maxTimestamp} ${result.isRebuilt}`;
  return [first, headerText(batch), ...recordLines(batch)];
}

/** Splits the oracle's output by append. */
function answers(lines: readonly string[]): string[][] {
  const all: string[][] = [];
  for (const line of lines) {
    if (/^(?:valid|failed) /.test(line)) all.push([]);
    // Kafka formats records differently that it did not read completely.
    all.at(-1)!.push(line.replace('PartialDefaultRecord', 'DefaultRecord').replaceAll('-1 bytes', '0 bytes'));
  }
  return all;
}

test('records match the JVM', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const oracle = await RecordsOracle.open(jvm);
  t.after(() => oracle.close());

  await t.test('Kafka reads our batches of every codec and level', async () => {
    const random = seededRandom(SEED);
    const pieces = compressionTypes.flatMap((type) =>
      levels[type].flatMap((level) => [1, 7, 60, 1200].map((count) => randomBatch(random, type, level, count))),
    );
    assert.deepEqual(await oracle.dump(pieces), dumpBatches(pieces));
  });

  await t.test('we read Kafka’s batches of every codec and level', async () => {
    const { pieces, dump } = await oracle.pieces('write', SEED);
    assert.equal(pieces.length, 148);
    assert.deepEqual(dumpBatches(pieces), dump);
  });

  await t.test('we read Kafka’s message sets v0 and v1', async () => {
    const { pieces, dump } = await oracle.pieces('legacy', SEED);
    assert.equal(pieces.length, 30);
    assert.deepEqual(dumpMessageSets(pieces), dump);
  });

  await t.test('control batches are identical', async () => {
    const { pieces, dump } = await oracle.pieces('control');
    assert.deepEqual(dumpBatches(pieces), dump);
    const rebuilt = pieces.map((piece) => {
      const [batch] = iterateBatches(piece);
      const [record] = batch!.records();
      const { baseOffset, partitionLeaderEpoch, maxTimestamp: timestamp, producerId, producerEpoch } = batch!;
      const options = { baseOffset, partitionLeaderEpoch, timestamp };
      const marker = parseEndTransactionMarker(record!);
      if (marker !== null) return buildEndTransactionMarkerBatch({ ...options, ...marker, producerId, producerEpoch });
      return buildControlBatch(options, [{ type: parseControlRecordType(record!.key), value: record!.value! }]);
    });
    assert.deepEqual(rebuilt, pieces);
    const types = pieces.map((piece) => parseControlRecordType([...new RecordBatch(piece).records()][0]!.key));
    assert.deepEqual(
      types,
      Object.values(ControlRecordType).filter((type) => type >= 0),
    );
  });

  await t.test('appends are validated and stamped like by LogValidator', async () => {
    const random = seededRandom(SEED + 1);
    const appends = Array.from({ length: 1500 }, () => randomAppend(random));
    const cases = appends.map(({ bytes, options }) => ({ ...options, bytes: Buffer.from(bytes).toString('base64') }));
    const expected = answers(await oracle.validate(cases));
    assert.equal(expected.length, appends.length);
    for (const [i, append] of appends.entries()) {
      const ours = outcome(append);
      // Both sides have different messages for malformed records, and Kafka sometimes only the code -1.
      if (ours[0]!.startsWith('failed 87 Invalid record')) assert.match(expected[i]![0]!, /^failed (?:87|-1) /);
      else assert.deepEqual(ours, expected[i], `case ${i}`);
    }
  });
});
