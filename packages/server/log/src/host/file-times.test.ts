/** What a log contains after a crash does not depend on the times of its files, which a copy or a restore changes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultLogConfig } from '@skarab/config';
import { STALE_CHECKPOINTS_MARKER } from '../core/file-names.ts';
import { batchOf, namesIn, readAll, START_MS } from '../testing/log-fixture.ts';
import { at, IDS, ManagerFixture } from '../testing/manager-fixture.ts';
import type { LogManager } from './log-manager.ts';

const TIMES = { 'old checkpoints': [0, 2 * START_MS], 'old partitions': [2 * START_MS, 0] } as const;

function setTimes({ storage }: ManagerFixture, [checkpointMs, partitionMs]: readonly [number, number]): void {
  for (const name of namesIn(storage, '/a/t-0')) storage.setModifiedMs(`/a/t-0/${name}`, partitionMs);
  for (const { name, isDirectory } of storage.list('/a'))
    if (!isDirectory) storage.setModifiedMs(`/a/${name}`, checkpointMs);
}

/** Writes three records to a new log, and deletes two of them. */
async function deleteTwo(fixture: ManagerFixture, manager: LogManager, topicId: string): Promise<void> {
  const log = manager.getOrCreate(at('t'), { topicId });
  fixture.append(manager, 't', 0, 'a', 'b', 'c');
  await manager.host.flushed(log);
  log.updateHighWatermark(3);
  log.maybeIncrementLogStartOffset(2);
  await manager.persistLogStart(at('t'));
}

/** Starts again after the process was killed. The machine keeps what was written. */
async function afterKill(fixture: ManagerFixture): Promise<string[]> {
  const storage = fixture.storage.attach();
  storage.lock = () => () => {};
  return readAll((await fixture.open({ storage })).get(at('t'))!);
}

for (const [name, times] of Object.entries(TIMES)) {
  test(`deleted records stay deleted, also those of a topic that was created again; ${name}`, async () => {
    const fixture = new ManagerFixture();
    const manager = await fixture.open();
    await deleteTwo(fixture, manager, IDS.a);
    manager.delete(at('t'));
    await deleteTwo(fixture, manager, IDS.b);
    setTimes(fixture, times);
    assert.deepEqual(await afterKill(fixture), ['2:c']);
  });

  test(`the checkpoints of a deleted topic do not apply to a new one of that name; ${name}`, async () => {
    const fixture = new ManagerFixture();
    const storage = fixture.storage.attach();
    const manager = await fixture.open({ storage });
    await deleteTwo(fixture, manager, IDS.a);
    // The process is killed before it has written the checkpoints.
    storage.replaceFileDurably = () => new Promise(() => {});
    manager.delete(at('t'));
    manager.getOrCreate(at('t'), { topicId: IDS.b });
    // The log ends before the checkpointed start, as if it had lost records.
    fixture.append(manager, 't', 0, 'new');
    setTimes(fixture, times);
    for (let kill = 0; kill < 2; kill++) assert.deepEqual(await afterKill(fixture), ['0:new']);
    assert.ok(!namesIn(fixture.storage, '/a/t-0').includes(STALE_CHECKPOINTS_MARKER));
  });

  test(`a gap between segments ends the log only after a restart of the machine; ${name}`, async () => {
    const fixture = new ManagerFixture();
    fixture.config = { ...defaultLogConfig, segmentBytes: 100 };
    fixture.clock.advance(1000);
    const log = (await fixture.open()).getOrCreate(at('t'));
    for (const baseOffset of [0, 10]) log.appendAsFollower(batchOf(['v'], { baseOffset }), { leaderEpoch: 0 });
    await fixture.settle();
    setTimes(fixture, times);
    assert.deepEqual(await afterKill(fixture), ['0:v', '10:v']);
    fixture.clock.advance(1000);
    fixture.storage.upSinceMs = () => fixture.clock.nowMs();
    assert.deepEqual(await afterKill(fixture), ['0:v']);
  });
}
