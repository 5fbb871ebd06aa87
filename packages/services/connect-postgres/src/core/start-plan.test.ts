import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Properties, SourceKey } from '@skarab/connector';
import { captureWith } from '../../test/tables.ts';
import { readOffset, SNAPSHOT_RUNNING } from './offset.ts';
import { planStart, type SlotState } from './start-plan.ts';

const SLOT = { plugin: 'pgoutput', database: 'shop', confirmedLsn: 100n, isLost: false };
const AT_100 = { lsn_commit: 100, lsn: 100 };

function plan(offset: SourceKey | undefined, slot: SlotState | undefined, settings: Properties = {}): string {
  const made = planStart(captureWith(settings).settings, offset && readOffset(offset), slot, 1000n);
  return [made.slot, made.takesSnapshot && 'snapshot', made.offset && 'resume', made.warning && 'warn']
    .filter(Boolean)
    .join();
}

test('the first start and one after an interrupted snapshot take a snapshot, and later ones resume', () => {
  assert.equal(plan(undefined, undefined), 'create,snapshot');
  assert.equal(plan(undefined, { ...SLOT, isLost: true }), 'replace,snapshot');
  assert.equal(plan({ ...AT_100, ...SNAPSHOT_RUNNING }, SLOT), 'use,snapshot,resume');
  assert.equal(plan({ lsn: 100, snapshot: 'INITIAL', snapshot_completed: true }, SLOT), 'use,resume');
  assert.equal(plan(AT_100, SLOT), 'use,resume');
  assert.equal(plan(AT_100, SLOT, { 'snapshot.mode': 'always' }), 'use,snapshot,resume');
  assert.equal(plan(undefined, undefined, { 'snapshot.mode': 'no_data' }), 'create');
  assert.equal(plan(undefined, undefined, { 'snapshot.mode': 'configuration_based' }), 'create');
});

test('a slot that is missing, lost, ahead, or in a database that is behind fails permanently and says what to do', () => {
  const fails = (offset: SourceKey, slot: SlotState | undefined, reason: string): void =>
    assert.throws(() => plan(offset, slot), {
      name: 'PermanentError',
      message: new RegExp(`${reason}.*delete its offsets`),
    });
  fails(AT_100, undefined, 'does not exist');
  fails(AT_100, { ...SLOT, isLost: true }, 'invalidated');
  fails(AT_100, { ...SLOT, confirmedLsn: 101n }, 'has advanced to 0/65');
  fails({ lsn_commit: 1001 }, SLOT, 'WAL ends at 0/3E8');
});

test('a gap is passed only if the settings say so, and with a warning', () => {
  const ahead = { ...SLOT, confirmedLsn: 101n };
  assert.equal(plan(AT_100, undefined, { 'snapshot.mode': 'when_needed' }), 'create,snapshot,warn');
  assert.equal(plan(AT_100, ahead, { 'offset.mismatch.strategy': 'trust_slot' }), 'use,warn');
  assert.equal(plan(AT_100, undefined, { 'slot.drop.on.stop': 'true' }), 'create,warn');
  assert.throws(() => plan(AT_100, undefined, { 'offset.mismatch.strategy': 'trust_slot' }), {
    name: 'PermanentError',
  });
});

test("Debezium's offset in its first transaction may be older than the slot", () => {
  assert.equal(plan({ lsn: 90, lsn_proc: 90, txId: 7, messageType: 'INSERT' }, SLOT), 'use,resume');
});

test('a slot of another decoder or database is rejected', () => {
  assert.throws(
    () => plan(undefined, { ...SLOT, plugin: 'decoderbufs' }),
    /decoder decoderbufs .* Choose another slot.name/,
  );
  assert.throws(() => plan(undefined, { ...SLOT, database: 'other' }), /database other/);
});

test('a malformed offset is rejected with the name of its field', () => {
  assert.throws(() => readOffset({}), /must have the field lsn/);
  assert.throws(() => readOffset({ lsn: '0/16' }), /field lsn of the offset must be a whole number/);
});
