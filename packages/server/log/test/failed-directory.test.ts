import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StorageError } from '@skarab/base';
import { at, ManagerFixture } from '../src/testing/manager-fixture.ts';

const FAILURE = new StorageError('/a', 'EIO', 'the disk has failed');

test('changes nothing in a log directory after it has failed', async () => {
  const fixture = new ManagerFixture();
  const manager = await fixture.open();
  for (const topic of ['kept', 'deleted']) fixture.append(manager, topic, 0, 'a');
  manager.delete(at('deleted'));
  await fixture.settle();

  const changes: string[] = [];
  fixture.storage.before = (operation, path) => void (operation !== 'read' && changes.push(`${operation} ${path}`));
  manager.onStorageError('/a', FAILURE);
  await fixture.settle();
  fixture.clock.advance(3_600_000);
  await fixture.settle();
  await manager.close();
  assert.deepEqual(changes, []);
});

test('notifies all listeners of a failure even if one throws, and then rethrows', async () => {
  const fixture = new ManagerFixture();
  const { host } = await fixture.open();
  const notified: string[] = [];
  host.onLogDirFailure(() => assert.fail('a bug in a listener'));
  host.onLogDirFailure((logDir) => notified.push(logDir));

  host.onStorageError('/a', FAILURE);
  await assert.rejects(fixture.settle(), /a bug in a listener/);
  assert.deepEqual(notified, ['/a']);
});

test('takes a directory offline if a sync fails while the shutdown yields to the event loop', async (t) => {
  const fixture = new ManagerFixture();
  const manager = await fixture.open();
  for (const partition of [0, 1, 2]) fixture.append(manager, 't', partition, 'a');
  await fixture.settle();

  let nowMs = fixture.clock.monotonicMs();
  t.mock.method(fixture.clock, 'monotonicMs', () => (nowMs += 5));
  fixture.storage.fail({ operation: 'sync', path: '/a/t-0', errno: 'EIO' });
  await Promise.all([manager.close(), fixture.settle()]);
  assert.deepEqual([fixture.failures, fixture.storage.status('/a/.kafka_cleanshutdown')], [['/a EIO'], null]);
});
