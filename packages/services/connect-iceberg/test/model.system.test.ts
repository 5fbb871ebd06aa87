/**
 * Tasks write three partitions while maintenance runs. They crash, become zombies, lose responses, and have their
 * requests arrive late. The table is dropped. In the end, the table must equal the topic, and every snapshot must have
 * its files.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { type LogPosition, type SinkRun, schemaOf, type TestRecord } from '@skarab/connector';
import { ObjectStoreError } from '@skarab/object-store';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { changesOf, Lake, PLACEHOLDER, range, settle, UPSERT } from './lake.ts';

const text = schemaOf.string({ optional: true });
const columns = { region: text, large: text };
const [beforeDdl, afterDdl] = [
  changesOf(columns),
  changesOf({ ...columns, added: schemaOf.int32({ defaultValue: 7 }) }),
];

function generate(random: Random, upserts: boolean) {
  const [logs, rows] = [range(0, 3).map((): TestRecord[] => []), new Map<number, unknown[]>()];
  for (const step of range(0, 450)) {
    const [id, region] = [upserts ? random.int(90) : step, `r${random.int(3)}`];
    const [change, added] = step < 200 ? [beforeDdl, 7] : [afterDdl, step];
    const large = rows.has(id) && random.int(2) === 0 ? PLACEHOLDER : `large ${step}`;
    const op = upserts && random.int(5) === 0 ? 'd' : 'u';
    const record = upserts ? change(op, { id, region, large, added }) : { topic: 't', value: { id, region } };
    logs[id % 3]!.push({ ...record, partition: id % 3, offset: logs[id % 3]!.length });
    if (op === 'd') rows.delete(id);
    else
      rows.set(
        id,
        upserts ? [id, region, large === PLACEHOLDER ? rows.get(id)![2] : large, added] : [BigInt(id), region],
      );
  }
  return { logs, expected: [...rows].sort(([a], [b]) => a - b).map(([, row]) => row) };
}

for (const seed of seeds(2))
  test(`the table equals the topic after random faults, seed ${seed}`, async (t) => {
    const [random, upserts] = [seededRandom(seed), seed % 4 !== 2];
    const { logs, expected } = generate(random, upserts);
    const lake = new Lake(t, {
      ...(upserts && UPSERT),
      'iceberg.tables.default-partition-by': ['', 'region', 'bucket(id, 2)'][random.int(3)]!,
      'iceberg.buffer.max.bytes': ['3000', '1000000'][random.int(2)]!,
      'iceberg.tables.auto-create-props.history.expire.max-snapshot-age-ms': String(random.int(60)),
      'iceberg.tables.auto-create-props.commit.manifest.min-count-to-merge': String(2 + random.int(8)),
      'iceberg.tables.auto-create-props.write.metadata.previous-versions-max': '20',
    });

    const late: (() => unknown)[] = [];
    lake.store.onPut = async (_, apply) => {
      if (random.int(30) === 0) await (async () => late.shift()?.())().catch(() => {});
      if (random.int(25) > 0) return apply();
      if (random.int(2) === 0) apply();
      else late.push(apply);
      throw new ObjectStoreError('UNAVAILABLE', 'timeout');
    };

    const committed = range(0, 3).map((partition): LogPosition => ({ topic: 't', partition, offset: 0 }));
    const runs: SinkRun[] = [];
    let [dropCount, errorCount] = [random.int(3), 0];
    // Without a catalog server, a commit that arrives after a drop breaks the table; see iceberg-sink.md.
    const drop = (): void => {
      late.length = 0;
      lake.drop();
    };
    const consume = async (partition: number): Promise<void> => {
      const log = logs[partition]!;
      for (let next = 0; next < log.length || committed[partition]!.offset < log.length; ) {
        t.signal.throwIfAborted();
        const start = committed[partition]!;
        const run = await lake.start({}, { committed: [start] });
        runs.push(run);
        try {
          await run.assign([start]);
          await settle(run);
          await run.revoke();
          for (next = ((await run.assign([start]))[0] ?? start).offset; next < log.length && random.int(15) > 0; ) {
            const records = log.slice(next, next + 1 + random.int(8));
            await run.put(records);
            next += records.length;
            const [durable] = await run.flush(next === log.length || random.int(3) > 0);
            if (durable !== undefined && random.int(3) > 0) committed[partition] = durable;
            if (random.int(60) === 0 && dropCount-- > 0) drop();
          }
        } catch (error) {
          if (!(error as ObjectStoreError).retriable || ++errorCount > 300) throw error;
          next = 0;
        }
        if (random.int(2) === 0) await runs.splice(runs.indexOf(run), 1)[0]!.close();
      }
    };
    // The first partition always has a zombie.
    await Promise.all([0, 0, 1, 2].map(consume));

    // A partition may have been idle since the last drop.
    [dropCount, lake.store.onPut] = [0, (_, apply) => apply()];
    await Promise.all([0, 1, 2].map(consume));
    for (const run of runs) await settle(run);
    assert.deepEqual(await lake.rows(), expected);
    await lake.orphans();
  });
