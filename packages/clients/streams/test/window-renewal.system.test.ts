/** Windows that stay open for longer than their changelog keeps records. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { bytesOf } from '../src/core/formats/fields.ts';
import { readTimesRecord } from '../src/core/formats/saved-times.ts';
import { SavedTimes } from '../src/core/runtime/saved-times.ts';
import type { ByteStore } from '../src/core/state/byte-store.ts';
import { changelogApplier } from '../src/core/state/changelog-applier.ts';
import { MemoryStore } from '../src/core/state/memory-store.ts';
import type { OutgoingRecord } from '../src/core/task/task-ports.ts';
import type { TimeWindows, Topology, Windows } from '../src/index.ts';
import { type Scene, sceneOf, warningsOf } from './running-scene.ts';
import { a, built, type Entry, Host, out } from './task-host.ts';

const HOUR_MS = 3_600_000;
const CHANGELOG = { topic: 'app-n-changelog', partition: 0 };

const counting = (windows: Windows, changelog = {}): Topology =>
  built((app) =>
    app
      .stream(a)
      .groupByKey()
      .windowedBy(windows as TimeWindows)
      .count({ name: 'n', emit: 'final', changelog })
      .toStream()
      .map((total, { key }) => ({ key, value: String(total) }))
      .to(out),
  );

for (const windows of [{ size: 10 }, { gap: 10 }])
  test(`renews all windows of the ${Object.keys(windows)} 10 in pages, and only before they would expire`, () => {
    const [app, stores, sent] = [counting(windows), new Map<string, ByteStore>(), [] as OutgoingRecord[]];
    const host = new Host(app, {}, stores);
    host.add('a', ...Array.from({ length: 5000 }, (_, index): Entry => [`k${index}`, 'x', 1]));
    host.run();
    const [plan, bytes] = [app.plan('app').subtopologies[0]!.stores[0]!, stores.get('n')!];
    const send = (record: OutgoingRecord) => void sent.push(record);
    const times = new SavedTimes({ plan, bytes, partition: 0, times: undefined, retentionMs: 25 * HOUR_MS, send }, []);

    const restored = new MemoryStore();
    const apply = changelogApplier(plan, restored);
    const counts = [12, 14, 14, 14, 26, 28].map((hours) => {
      times.save(host.task.barrier, hours * HOUR_MS, false);
      const records = sent
        .splice(0)
        .map((one) => ({ ...one, offset: 0, keyBytes: bytesOf(one.key!), valueBytes: one.value as Uint8Array | null }))
        .filter((one) => readTimesRecord(one) === undefined);
      records.forEach(apply);
      return records.length;
    });
    assert.deepEqual(counts, [0, 4096, 904, 0, 0, 4096]);
    assert.deepEqual(restored.range('', undefined, false, 20_000), bytes.range('', undefined, false, 20_000));
  });

async function deleteChangelog({ admin }: Scene): Promise<number> {
  const { offset } = await admin.listOffsets(CHANGELOG);
  await admin.deleteRecords({ ...CHANGELOG, before: offset });
  return offset;
}

test('restores a window that was open for longer than the retention of its changelog', async (t) => {
  const scene = await sceneOf(t, { a: 1, out: 1 }, { 'log.retention.check.interval.ms': '3600000' });
  const app = counting({ size: 10 }, { 'retention.ms': '1000' });
  const windows = async () => (await scene.broker.messages(CHANGELOG.topic)).filter(({ value }) => value !== null);
  await scene.broker.produce('a', { key: 'friday', value: 'x', timestamp: 1 });
  const { streams } = await scene.start(app, { engine: 'memory' });
  await eventually(async () => assert.notDeepEqual(await windows(), []));
  await deleteChangelog(scene);
  await eventually(async () => assert.notDeepEqual(await windows(), []));
  await streams.close();

  await scene.broker.produce('a', { key: 'monday', value: 'x', timestamp: 11 });
  await scene.start(app, { engine: 'memory' });
  await scene.untilLatest('out', { friday: '1' });
});

test('warns if it restores windows from a changelog that has expired, but not if it has them on its disk', async (t) => {
  const scene = await sceneOf(t, { a: 1, out: 1 });
  await scene.broker.produce('a', { key: 'friday', value: 'x' });
  const warnings = [];
  for (const engine of ['sqlite', 'sqlite', 'memory'] as const) {
    const member = await scene.start(counting({ size: 10 }), { engine });
    await eventually(async () =>
      assert.deepEqual(member.streams.tasks()[0], { task: '0_0', role: 'active', phase: 'running', lag: 0 }),
    );
    await member.streams.close();
    await eventually(async () => assert.ok((await deleteChangelog(scene)) > 0));
    warnings.push(warningsOf(member));
  }
  assert.deepEqual(warnings, [[], [], ['WINDOWS_EXPIRED']]);
});
