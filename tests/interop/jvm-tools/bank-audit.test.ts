import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BankAudit } from './bank-audit.ts';
import { parseBankEvent } from './bank-events.ts';

/** Feeds event lines, which lack the bank's name, to an audit. All orders are in partition 0. */
function auditOf(lines: readonly string[]): BankAudit {
  const audit = new BankAudit();
  for (const line of lines) {
    const [what, ...words] = line.split(' ');
    audit.take(parseBankEvent([what, 'b', ...words].join(' '))![1]);
  }
  return audit;
}

/** One attempt commits two orders, another one is aborted, and a third one commits the remaining order. */
const valid = [
  'began x-0',
  'sent x-0',
  'entry 0 0 x-0 4 0-0 2 -5',
  'entry 0 1 x-0 4 0-1 4 7',
  'committing x-0',
  'offsets 0:2',
  'entry 1 0 x-0 4 0-0 1 5',
  'entry 1 1 x-0 4 0-1 3 -7',
  'reached',
  'committed x-0',
  'began x-1',
  'aborted x-1',
  'began y-0',
  'committing y-0',
  'entry 1 9 y-0 2 0-2 1 -3',
  'entry 1 10 y-0 2 0-2 3 3',
  'ended 0:3',
  'offsets 0:3',
  'reached',
];

/** Returns the violations after replacing one line. */
function violationsWith(line: string, ...others: readonly string[]): string[] {
  assert.ok(valid.includes(line));
  return auditOf(valid.flatMap((one) => (one === line ? others : [one]))).judge();
}

test('accepts a valid history', () => {
  const audit = auditOf(valid);
  assert.deepEqual(audit.judge(), []);
  assert.ok(audit.isDone);
  assert.deepEqual([audit.orders, audit.entries, audit.looks], [3, 6, 2]);
  assert.deepEqual([audit.countOf('committed'), audit.countOf('committing'), audit.countOf('aborted')], [1, 1, 1]);
});

test('is not done while an event is missing', () => {
  for (let length = 0; length < valid.length; length++) assert.ok(!auditOf(valid.slice(0, length)).isDone);
});

test('accepts an interrupted commit without entries', () => {
  const after = ['began z-0', 'committing z-0', 'began z-1'];
  assert.deepEqual(auditOf([...valid, ...after]).judge(), []);
});

test('rejects an incomplete attempt once all its entries must have been read', () => {
  const without = valid.filter((line) => !line.startsWith('entry 1 1 '));
  const until = without.slice(0, without.indexOf('reached') + 1);
  assert.deepEqual(auditOf(until.slice(0, -1)).violations, []);
  assert.deepEqual(auditOf(until).violations, [
    'x-0 is incomplete: 3 of 4 entries',
    'offset 2 of partition 0 is committed, but order 0-0 is not executed',
  ]);
});

test('rejects an order that is executed twice', () => {
  const again = ['began y-1', 'entry 0 11 y-1 2 0-2 1 -3', 'entry 1 11 y-1 2 0-2 3 3', 'committing y-1'];
  assert.deepEqual(auditOf([...valid, ...again]).judge(), ['order 0-2 is executed by y-0 and y-1']);
});

test('rejects a duplicate entry', () => {
  const line = 'entry 1 9 y-0 2 0-2 1 -3';
  assert.deepEqual(violationsWith(line, line, 'entry 1 9 y-0 2 0-2 1 -3').slice(0, 1), [
    'entry 1-9 is read after offset 9',
  ]);
  assert.deepEqual(violationsWith('entry 1 10 y-0 2 0-2 3 3', 'entry 1 10 y-0 2 0-2 1 -3').slice(0, 2), [
    'order 0-2 of y-0 has the amounts -3, -3',
    'the sum of all accounts has changed by -6',
  ]);
});

test('rejects entries of an attempt that was aborted, not committed, or never started', () => {
  assert.deepEqual(violationsWith('committed x-0', 'aborted x-0'), ['x-0 was aborted, but has entries']);
  assert.deepEqual(violationsWith('committing y-0'), ['y-0 was not committed, but has entries']);
  assert.deepEqual(violationsWith('committing y-0', 'sent y-0'), ['y-0 was not committed, but has entries']);
  assert.deepEqual(violationsWith('began x-0').length, 0, 'later events of the attempt suffice');
  const unknown = valid.filter((line) => !/^[a-z]+ y-0$/.test(line));
  assert.deepEqual(auditOf(unknown).judge(), ['y-0 was never started, but has entries']);
});

test('rejects a committed attempt without entries', () => {
  assert.deepEqual(violationsWith('aborted x-1', 'committed x-1'), ['x-1 was committed, but has no entries']);
});

test('rejects a lost order', () => {
  const lost = valid.filter((line) => !line.includes('0-2'));
  assert.deepEqual(auditOf(lost).judge(), [
    'offset 3 of partition 0 is committed, but order 0-2 is not executed',
    'partition 0 has 3 orders, but 2 are executed',
  ]);
});

test('rejects committed offsets that are ahead of the entries, behind them, or decrease', () => {
  const first = 'offsets 0:2';
  assert.deepEqual(violationsWith(first, 'offsets 0:3'), [
    'offset 3 of partition 0 is committed, but order 0-2 is not executed',
  ]);
  assert.deepEqual(violationsWith(first, 'offsets 0:1'), ['order 0-1 is executed, but the committed offset is 1']);
  assert.deepEqual(violationsWith(first, 'offsets'), [], 'no offset is stable');
  const back = auditOf([...valid, 'offsets 0:2', 'reached']).violations;
  assert.deepEqual(back, [
    'the committed offset of partition 0 decreased from 3 to 2',
    'order 0-2 is executed, but the committed offset is 2',
  ]);
});
