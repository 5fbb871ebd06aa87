/**
 * Consumers of Java, and then ours, join and leave groups, stop polling and are killed while records are produced.
 * There are groups of both protocols, with dynamic and static members, and one that switches between the protocols
 * (KIP-848). Every record must be delivered, a partition must have one owner at a time, committed offsets must never
 * decrease, and rebalances must end.
 *
 * After each round of changes, the groups must become stable. By default, there is one round. For a longer run, set
 * SKARAB_CHURN_SECONDS=120, and for other groups SKARAB_CHURN_GROUPS=cooperative,consumer and SKARAB_CHURN_MEMBERS=50;
 * SEED repeats the random choices of a run.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { quietPeriod } from '../../harness/delays.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { SEED } from '../../harness/seeds.ts';
import { pollUntil } from '../cluster/harness.ts';
import { startBrokerUnderTest } from '../harness.ts';
import { GroupChurn, type Groups } from './group-churn.ts';
import type { GroupHistory } from './group-history.ts';
import type { Settings } from './group-roster.ts';

const DURATION_MS = Number(process.env['SKARAB_CHURN_SECONDS'] ?? 0) * 1000;
const MAX_MEMBERS = Number(process.env['SKARAB_CHURN_MEMBERS'] ?? 4);
const PARTITIONS = Math.max(6, MAX_MEMBERS);
const SESSION_TIMEOUT_MS = 6000;
/** A member that does not poll for this time is removed. This is also the rebalance timeout. */
const MAX_POLL_INTERVAL_MS = 6000;
const STALL_MS = MAX_POLL_INTERVAL_MS + 2000;
/**
 * Time limit for a group to become stable: a rebalance may have to wait for a stalled member and for the session of a
 * killed one; doubled for safety.
 */
const SETTLE_MS = 2 * (STALL_MS + SESSION_TIMEOUT_MS + MAX_POLL_INTERVAL_MS);
/** A stable group must not rebalance during this time. */
const QUIET_MS = 3000;

const classic = {
  'group.protocol': 'classic',
  'session.timeout.ms': String(SESSION_TIMEOUT_MS),
  'heartbeat.interval.ms': '500',
  'max.poll.interval.ms': String(MAX_POLL_INTERVAL_MS),
};
const range: Settings = {
  ...classic,
  'partition.assignment.strategy': 'org.apache.kafka.clients.consumer.RangeAssignor',
};
const cooperative: Settings = {
  ...classic,
  'partition.assignment.strategy': 'org.apache.kafka.clients.consumer.CooperativeStickyAssignor',
};
const consumer: Settings = { 'group.protocol': 'consumer', 'max.poll.interval.ms': String(MAX_POLL_INTERVAL_MS) };
const instanceIds = ['a', 'b', 'c', 'd'];
const allGroups: Groups = {
  range: { kinds: [range] },
  cooperative: { kinds: [cooperative] },
  consumer: { kinds: [consumer] },
  'static-range': { kinds: [range], instanceIds },
  'static-consumer': { kinds: [consumer], instanceIds },
  mixed: { kinds: [cooperative, consumer] },
};

const chosen = process.env['SKARAB_CHURN_GROUPS']?.split(',') ?? Object.keys(allGroups);
const groups: Groups = Object.fromEntries(Object.entries(allGroups).filter(([name]) => chosen.includes(name)));

/**
 * Maximum number of rebalances per change. The cooperative protocol needs a second one to assign the revoked
 * partitions.
 */
const rebalancesPerChange: Readonly<Record<string, number>> = {
  range: 1,
  cooperative: 2,
  consumer: 1,
  'static-range': 1,
  'static-consumer': 1,
  mixed: 2,
};
/** Additional rebalances at the start, and when a member discovers the topic late. */
const MORE_REBALANCES = 3;

const properties = {
  'group.initial.rebalance.delay.ms': '200',
  'group.consumer.min.session.timeout.ms': '1000',
  'group.consumer.session.timeout.ms': String(SESSION_TIMEOUT_MS),
  'group.consumer.min.heartbeat.interval.ms': '300',
  'group.consumer.heartbeat.interval.ms': '500',
  'group.consumer.migration.policy': 'bidirectional',
  'offsets.topic.num.partitions': '4',
};

for (const client of ['java', 'skarab'] as const)
  test(
    `groups of ${client} consumers stay correct while members join, leave and are killed`,
    {
      timeout: DURATION_MS + 300_000,
    },
    (t) => churnGroups(t, client),
  );

async function churnGroups(t: TestContext, client: 'java' | 'skarab'): Promise<void> {
  const jvm = await requireKafkaJvm(t);
  const broker = jvm && (await startBrokerUnderTest(t, properties));
  if (jvm === undefined || broker === undefined) return;

  t.diagnostic(`seed ${SEED}`);
  const { bootstrapServers } = broker;
  const churn = new GroupChurn(t, {
    client,
    jvm,
    bootstrapServers,
    partitions: PARTITIONS,
    maxMembers: MAX_MEMBERS,
    groups,
    random: seededRandom(SEED),
    stallMs: STALL_MS,
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
  });
  await churn.open();
  await untilEach(churn, 'to be stable', isStable);

  const endMs = Date.now() + DURATION_MS;
  const settled: number[] = [];
  do {
    await churn.round();
    const changedMs = Date.now();
    await untilEach(churn, 'to be stable', isStable);
    settled.push(Math.max(changedMs, ...churn.groups.map((group) => churn.history(group).changedMs)) - changedMs);
  } while (Date.now() < endMs);

  const ends = await churn.stopWriting();
  await untilEach(churn, 'to consume and commit everything', (history) => history.isDone(ends));
  await untilEach(churn, 'to be stable again', isSettled);

  const before = churn.groups.map((group) => churn.history(group).generations);
  await quietPeriod(QUIET_MS);
  for (const [index, group] of churn.groups.entries()) {
    const { generations, memberEvents } = churn.history(group);
    assert.deepEqual(
      generations,
      before[index],
      `${group} was stable, but has rebalanced:\n${memberEvents.join('\n')}`,
    );
  }

  t.diagnostic(`stable after each round, ms: ${settled.join(' ')}`);
  report(t, churn, ends);
  for (const group of churn.groups) {
    const history = churn.history(group);
    expectNoViolations(history);
    const mayBe = rebalancesPerChange[group]! * churn.changesOf(group) + MORE_REBALANCES;
    assert.ok(
      history.highestGeneration <= mayBe,
      `${group}: ${history.highestGeneration} rebalances, at most ${mayBe}`,
    );
  }

  await churn.close();
  for (const group of churn.groups) expectNoViolations(churn.history(group));
}

type Condition = (history: GroupHistory, members: readonly string[]) => boolean;

const isStable: Condition = (history, members) => history.isStable(members, PARTITIONS);

/**
 * A static member that was stalled during a rebalance returns with a new ID. The group still waits for the SyncGroup
 * request of the old one, and rebalances once more after the rebalance timeout. Kafka does this, too.
 */
const isSettled: Condition = (history, members) =>
  isStable(history, members) && Date.now() > history.changedMs + MAX_POLL_INTERVAL_MS + 2000;

/**
 * Waits until each group meets a condition.
 *
 * @throws Error after SETTLE_MS.
 */
async function untilEach(churn: GroupChurn, what: string, condition: Condition): Promise<void> {
  const deadlineMs = Date.now() + SETTLE_MS;
  for (const group of churn.groups) {
    const poll = async () => condition(churn.history(group), churn.membersOf(group));
    await pollUntil(poll, (isMet) => isMet, `${group} ${what}`, deadlineMs - Date.now());
  }
}

function expectNoViolations({ violations, memberEvents }: GroupHistory): void {
  assert.equal(violations.length, 0, `${violations.join('\n')}\nevents of the members:\n${memberEvents.join('\n')}`);
}

function report(t: TestContext, churn: GroupChurn, ends: ReadonlyMap<number, number>): void {
  const written = [...ends.values()].reduce((sum, end) => sum + end, 0);
  t.diagnostic(
    `${written} records, ${churn.kills} processes killed, ${churn.stalls} members of each group stalled, ${churn.intruders} intruders`,
  );
  for (const group of churn.groups) {
    const { highestGeneration, longestGapMs, delivered, deliveredLate, lost, looks } = churn.history(group);
    const results = {
      changes: churn.changesOf(group),
      generations: highestGeneration,
      'delivered again': delivered - written,
      'delivered by stalled or fenced members': deliveredLate,
      'lost assignments': lost,
      'checks of committed offsets': looks,
      'longest without an owner, ms': longestGapMs,
    };
    t.diagnostic(`${group}: ${JSON.stringify(results)}`);
  }
}
