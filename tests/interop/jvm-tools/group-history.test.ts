import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseGroupEvent } from './group-events.ts';
import { GroupHistory } from './group-history.ts';

const START_MS = 1_700_000_000_000;

/** Parses events of the group `g`, such as `10 assigned a 0 1` at 10 ms. */
function historyOf(lines: readonly string[], client: 'java' | 'skarab' = 'java'): GroupHistory {
  const events = lines.map((line) => {
    const [ms, what, member, ...words] = line.split(' ');
    return parseGroupEvent([what, 'g', member, START_MS + Number(ms), ...words].join(' '))!;
  });
  return new GroupHistory('g', events, client);
}

function violationsOf(lines: readonly string[]): string[] {
  return historyOf(lines).violations.map((text) => text.replaceAll(String(START_MS).slice(0, -3), ''));
}

const valid = [
  '100 assigned a 0 1',
  '100 generation a 1',
  '110 delivered a 0 0 10',
  '110 delivered a 1 0 5',
  '115 committed a 0 10',
  '120 revoked a 0',
  '121 assigned b 0',
  '121 generation b 2',
  '122 generation a 2',
  '130 delivered b 0 10 12',
  '131 found - 0:10',
  '140 committed b 0 12',
  '141 committed a 1 5',
  '142 found - 0:12 1:5',
];

test('accepts a valid history, with events in any order', () => {
  const history = historyOf([...valid].reverse());
  assert.deepEqual(history.violations, []);
  assert.equal(history.delivered, 17);
  assert.equal(history.highestGeneration, 2);
  assert.equal(history.changedMs, START_MS + 122);
  assert.equal(history.longestGapMs, 1);
  assert.ok(history.isStable(['a', 'b'], 2));
  assert.ok(!history.isStable(['a', 'b', 'c'], 2), 'a member is missing');
  assert.ok(!history.isStable(['a', 'b'], 3), 'a partition has no owner');
  const ends = (a: number, b: number) => new Map([a, b].entries());
  assert.ok(history.isDone(ends(12, 5)));
  assert.ok(!history.isDone(ends(13, 5)));
});

test('a killed member owns no partitions', () => {
  const history = historyOf([...valid, '200 killed a', '300 assigned b 1', '310 delivered b 1 3 8', '900 left c']);
  assert.deepEqual(history.violations, []);
  assert.equal(history.longestGapMs, 100);
  assert.equal(history.delivered, 22);
});

test('only the Java consumer may revoke a partition again, and only when it is closed', () => {
  assert.deepEqual(violationsOf([...valid, '200 revoked a 0 1', '201 left a']), []);
  assert.equal(historyOf([...valid, '200 revoked a 0 1', '201 left a'], 'skarab').violations.length, 1);
  assert.deepEqual(violationsOf([...valid, '200 revoked a 0 1']), [
    '200: a revokes partition 0, which it does not own',
  ]);
  assert.deepEqual(violationsOf([...valid, '200 revoked b 0 1', '201 left b']), [
    '200: b revokes partition 1, which it does not own',
  ]);
});

test('the ownership of a lost partition ends with its last use', () => {
  const lost = ['300 assigned b 1', '400 lost a 1'];
  assert.deepEqual(violationsOf([...valid, ...lost]), []);
  assert.deepEqual(violationsOf([...valid, '350 delivered a 1 5 6', ...lost]), [
    '300: b is assigned partition 1, which a owns until 350',
  ]);
});

test('a removed member may deliver fetched records after a stall, but not commit', () => {
  const fenced = [...valid, '200 assigned b 1', '250 awoke a', '251 delivered a 1 5 7'];
  const history = historyOf([...fenced, '252 lost a 1']);
  assert.deepEqual(history.violations, []);
  assert.equal(history.deliveredLate, 2);
  const committed = violationsOf([...fenced, '252 committed a 1 7', '253 lost a 1']);
  assert.deepEqual(committed, ['200: b is assigned partition 1, which a owns until 252']);
});

test('only a removed Java consumer may use an outdated assignment after a stall', () => {
  const lines = [...valid, '200 revoked a 1', '210 assigned b 1', '250 awoke a', '251 assigned a 1'];
  assert.deepEqual(historyOf([...lines, '252 revoked a 1', '253 generation a 4']).violations, []);
  assert.deepEqual(historyOf([...lines, '252 generation a 4', '255 revoked a 1']).violations, []);
  const delivered = [...lines, '252 generation a 4', '253 delivered a 1 5 6', '255 revoked a 1'];
  assert.deepEqual(violationsOf(delivered), []);
  assert.match(historyOf(delivered, 'skarab').violations.join(), /a is assigned partition 1, which b owns/);
  const committed = [...delivered, '254 committed a 1 6'];
  assert.deepEqual(violationsOf(committed), ['254: a is assigned partition 1, which b owns until Infinity']);
  assert.deepEqual(historyOf([...lines, '252 lost a 0', '253 generation a 4', '254 left a']).violations, []);
});

test('the ownership of a member that is killed after a stall ends with its last use', () => {
  assert.deepEqual(violationsOf([...valid, '200 assigned b 1', '300 awoke a', '300 killed a']), []);
});

test('the ownership of a fenced member ends when another one takes over its instance ID', () => {
  const lines = [...valid, '200 doomed a', '210 assigned c 1', '211 delivered a 1 5 7', '212 delivered c 1 5 6'];
  const history = historyOf([...lines, '220 fenced a FencedInstanceIdException']);
  assert.deepEqual(history.violations, []);
  assert.equal(history.deliveredLate, 2);
  assert.deepEqual([...history.generations.keys()], ['b']);
  assert.ok(!historyOf(lines).isStable(['b', 'c'], 2), 'the doomed member is not fenced yet');
});

const bad: Readonly<Record<string, readonly [lines: readonly string[], violation: string]>> = {
  'two owners': [['200 assigned b 1'], '200: b is assigned partition 1, which a owns until Infinity'],
  'a delivery to a member that is not the owner': [
    ['200 delivered b 1 5 6'],
    '200: b has records from 5 of partition 1 without owning it',
  ],
  'a commit by a member that is not the owner': [
    ['200 committed b 1 5'],
    '200: b has committed 5 of partition 1 without owning it',
  ],
  'a skipped record': [['200 delivered a 1 6 7'], '200: a received 1-6, but 1-5 was never delivered'],
  'a decreasing offset': [
    ['200 found - 0:11 1:5'],
    '200: the committed offset of partition 0 is 11 instead of at least 12',
  ],
  'a lost offset': [
    ['200 found - 0:12'],
    '200: the committed offset of partition 1 is undefined instead of at least 5',
  ],
  'a lost commit': [
    ['200 committed b 0 13', '201 found - 0:12 1:5'],
    '201: the committed offset of partition 0 is 12 instead of at least 13',
  ],
  'a repeated assignment': [['200 assigned a 1'], '200: a is assigned partition 1, which it already owns'],
  'a revocation by another member': [['200 revoked b 1'], '200: b revokes partition 1, which it does not own'],
  'a member that leaves without revoking': [['200 left a'], '200: a has left without revoking partition 1'],
  'a member that is fenced without an intruder': [
    ['200 fenced a FencedInstanceIdException'],
    '200: a is fenced FencedInstanceIdException',
  ],
  'a failed member': [['200 failed a boom'], '200: a failed boom'],
};

for (const [name, [lines, violation]] of Object.entries(bad))
  test(`rejects ${name}`, () => assert.equal(violationsOf([...valid, ...lines])[0], violation));
