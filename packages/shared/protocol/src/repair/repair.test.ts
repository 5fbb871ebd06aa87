import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { assertFrozen, newerVersionOf, sampleOf } from '../../../../../tests/harness/formats.ts';
import { seeds } from '../../../../../tests/harness/seeds.ts';
import { chooseLeader, type ReplicaReport, readRepairReport, writeRepairReport } from './index.ts';
import { repairFieldOf, withRepairField } from './repair-field.ts';

/** Broker 1 is the last leader. */
function report(brokerId: number, endOffset: number, fields: Partial<ReplicaReport> = {}): ReplicaReport {
  const partition = { topic: 'orders', partition: 0, leaderEpoch: 4, minInsyncReplicas: 2 };
  const log = { startOffset: 0, endOffset, lastEpoch: endOffset > 0 ? 3 : -1, committedOffset: 0 };
  return { ...partition, ...log, brokerId, isEligible: brokerId === 1, gaps: [], end: 'intact', ...fields };
}

const NO_START = { startOffset: 10, gaps: [[0, 10]] } as const;
const choices: Readonly<Record<string, readonly [number | undefined, ...ReplicaReport[]]>> = {
  'elects the longest follower if the rest was not committed': [
    2,
    report(1, 47, NO_START),
    report(2, 45),
    report(3, 38),
  ],
  'waits for a follower that may be longer': [undefined, report(1, 47, NO_START), report(2, 45)],
  'does not wait if a follower has all records of the leader': [2, report(1, 47, NO_START), report(2, 47)],
  'prefers a later epoch to a longer log': [
    3,
    report(1, 0, { end: 'lost' }),
    report(2, 50, { lastEpoch: 2 }),
    report(3, 38),
  ],
  'waits if committed records are known to be lost': [
    undefined,
    report(1, 0, { end: 'lost', committedOffset: 47 }),
    report(2, 45),
    report(3, 38),
  ],
  'accepts a gap that all replicas have': [1, ...[1, 2, 3].map((id) => report(id, 47, NO_START))],
  'elects a follower without the leader if all followers respond': [2, report(2, 45), report(3, 38)],
  'waits if all disks are unmounted': [undefined, ...[1, 2, 3].map((id) => report(id, 0, { end: 'unmounted' }))],
};

for (const [name, [leader, ...reports]] of Object.entries(choices))
  test(name, () => assert.equal(chooseLeader(reports, 3)?.brokerId, leader));

test('never elects a replica that lacks a committed record of another replica', () => {
  for (const seed of seeds(1)) {
    const random = seededRandom(seed);
    for (let round = 0; round < 20_000; round++) {
      const count = 2 + random.int(4);
      const minInsyncReplicas = 1 + random.int(count);
      const committed = 1 + random.int(5);
      const replicas = Array.from({ length: count }, (_, index) => {
        const written = index < minInsyncReplicas ? committed + random.int(3) : random.int(8);
        const endOffset = random.int(4) === 0 ? random.int(written + 1) : written;
        const hole = random.int(16);
        return report(index + 1, endOffset, {
          minInsyncReplicas,
          gaps: hole < endOffset - 1 ? [[hole, hole + 1]] : [],
          end: endOffset < written ? 'lost' : 'intact',
        });
      });

      const leader = chooseLeader(
        replicas.filter(() => random.int(6) > 0),
        count,
      );
      for (let offset = 0; leader !== undefined && offset < committed; offset++) {
        const has = ({ endOffset, gaps }: ReplicaReport): boolean => offset < endOffset && gaps[0]?.[0] !== offset;
        if (!has(leader) && replicas.some(has)) assert.fail(JSON.stringify({ offset, leader, replicas }));
      }
    }
  }
});

test('the repair report has its frozen format', () => {
  const quarantined = [
    { topic: 'orders', partition: 0, path: '/data/orders-0.1-stray', bytes: 9, sinceMs: 1, reason: 'r' },
  ];
  const written = { replicas: [report(1, 47, NO_START)], quarantined };
  const read = (text: string) => readRepairReport(withRepairField(Buffer.from(text)));
  const newer = newerVersionOf('repair-report');
  assertFrozen('repair-report', Buffer.from(repairFieldOf(writeRepairReport(written))!).toString());
  assert.deepEqual(read(sampleOf('repair-report', 'v1')), { version: 1, ...written });
  assert.throws(() => read(newer.json('{}')), newer.message);
});
