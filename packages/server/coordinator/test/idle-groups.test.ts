/** When unused groups are deleted. oracle.jvm.test.ts shows that the JVM writes the same records at the same times. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type IdleGroup, runIdleGroups } from './idle-groups.ts';

function expectedDeletionMs({ type, member, offsets, isReloaded }: IdleGroup): number | null {
  if (type === 'share' || member === 'stays' || offsets === 'pending') return null;
  // A new coordinator gives a loaded member a whole session.
  const emptyAtMs = member === 'leaves' ? 0 : (isReloaded ? 20_000 : 0) + 45_000;
  // Only a classic group remembers since when it is empty. The others count from the commit.
  const dueMs = offsets === 'none' ? emptyAtMs : (type === 'classic' ? emptyAtMs : 0) + 120_000;
  return Math.max(1, Math.ceil(dueMs / 10_000)) * 10_000;
}

test('a group expires only without members and offsets, and a share group never does', () => {
  for (const group of runIdleGroups()) {
    const { host: _, deletedAfterMs, ...idleness } = group;
    assert.equal(deletedAfterMs, expectedDeletionMs(group), JSON.stringify(idleness));
  }
});
