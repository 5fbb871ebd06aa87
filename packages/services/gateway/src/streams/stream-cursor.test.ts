/** Readers of different speeds on random schedules. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import type { ConsumerRecord, Kafka } from '@skarab/client';
import type { StreamRecord } from '../records/stream-record.ts';
import type { LogRange } from './log-reader.ts';
import { positionsFromText } from './positions.ts';
import { RecentRecords } from './recent-records.ts';
import { StreamCursor } from './stream-cursor.ts';

const PARTITIONS = 3;
/** Room for ten records. */
const MAX_BYTES = 1000;

const recordAt = (partition: number, offset: number): StreamRecord => {
  return { record: { partition, offset } as ConsumerRecord, json: '', size: 100 };
};

test('slow, fast and resumed readers get each record once, in the order of its partition', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const random = seededRandom(seed);
    const ends = Array.from({ length: PARTITIONS }, () => 0);
    const recent = new RecentRecords(MAX_BYTES, ends);

    const read = async ({ from, to }: LogRange) => {
      const partition = to.findIndex((end, i) => from[i]! < end);
      const count = 1 + random.int(3);
      const offsets = Array.from({ length: count }, (_, i) => from[partition]! + i).filter((at) => at < to[partition]!);
      const next = from.map((offset, i) => (i === partition ? offset + offsets.length : offset));
      return { records: offsets.map((offset) => recordAt(partition, offset)), next };
    };

    const source = {
      topic: 't',
      kafka: {} as Kafka,
      reader: { read },
      tailer: { recent, onChange: (call: () => void) => call() },
    };
    const readers = Array.from({ length: 3 }, () => ({ cursor: new StreamCursor(source, [...ends]), seen: [0, 0, 0] }));

    const take = async (reader: (typeof readers)[number]): Promise<void> => {
      for (const one of await reader.cursor.take()) {
        const { partition, offset } = one.record;
        assert.equal(offset, reader.seen[partition]!++);
        reader.cursor.pass(one);
        // The client has gone, and comes back with the last ID.
        if (random.int(10) > 0) continue;
        reader.cursor = new StreamCursor(source, positionsFromText(reader.cursor.id)!);
        return;
      }
    };

    for (let step = 0; step < 300; step++) {
      const partition = random.int(PARTITIONS);
      if (random.int(2) === 0) recent.add(recordAt(partition, ends[partition]!++));
      // The first reader is the slowest.
      const reader = readers[random.int(3)]!;
      if (reader !== readers[0] || random.int(10) === 0) await take(reader);
    }

    for (const reader of readers) {
      for (let i = 0; i < 500 && reader.seen.join() !== ends.join(); i++) await take(reader);
      assert.deepEqual(reader.seen, ends);
    }
  }
});
