/**
 * Exactly-once processing with the Java client, and then with ours. Processors execute orders of transfers in
 * transactions. There are two banks, one with a classic group and one with a consumer group. Processors are paused and
 * killed, and so are the nodes that coordinate their transactions and groups or lead their partitions.
 *
 * BankAudit checks that a consumer of committed data always sees a constant sum of all accounts, complete transfers,
 * and each order executed once, and that committed offsets match the entries. By default, each kind of node is killed
 * once. For a longer run, set SKARAB_BANK_SECONDS=180; SEED repeats the random choices of a run.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { partitionForGroup } from '@skarab/coordinator';
import { simulateDelay } from '../../harness/delays.ts';
import { SEED } from '../../harness/seeds.ts';
import { requireTools, startCluster } from '../cluster/harness.ts';
import type { Step } from './bank-events.ts';
import { type Bank, type BanksOptions, JavaBanks, PARTITIONS, SLOTS } from './java-banks.ts';
import { LeaderKills, type TopicPartition } from './leader-kills.ts';

const DURATION_MS = Number(process.env['SKARAB_BANK_SECONDS'] ?? 0) * 1000;
const SESSION_TIMEOUT_MS = 3000;
/** Longer than the broker session, so that nodes return both before and after they are fenced. */
const MAX_DOWN_MS = 5000;
/** Longer than the session, so that the other processors get the partitions while the transaction is still open. */
const VACANT_MS = SESSION_TIMEOUT_MS + 2000;
const SETTLE_MS = 90_000;
/** Number of partitions of `__transaction_state` and `__consumer_offsets`. */
const COORDINATORS = 4;

const properties = {
  'min.insync.replicas': '2',
  'transaction.state.log.min.isr': '2',
  'transaction.state.log.num.partitions': String(COORDINATORS),
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
  'offsets.topic.num.partitions': String(COORDINATORS),
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'group.min.session.timeout.ms': '1000',
  'group.consumer.min.session.timeout.ms': '1000',
  'group.consumer.session.timeout.ms': String(SESSION_TIMEOUT_MS),
  'group.consumer.min.heartbeat.interval.ms': '300',
  'group.consumer.heartbeat.interval.ms': '500',
};

/** The consumer configurations of each bank. The name is also the group ID. */
const banks = {
  classic: {
    'group.protocol': 'classic',
    'session.timeout.ms': String(SESSION_TIMEOUT_MS),
    'heartbeat.interval.ms': '500',
  },
  consumer: { 'group.protocol': 'consumer' },
};

/** Faults of processors, at a certain step or at any time. Each bank gets at least the first two. */
const processorFaults: readonly { readonly kind: 'kill' | 'stall'; readonly step?: Step }[] = [
  { kind: 'kill', step: 'began' },
  // It resumes before the transaction timeout, and tries to commit orders that another processor has taken over.
  { kind: 'stall', step: 'sent' },
  // It resumes and tries to commit offsets for partitions of another processor.
  { kind: 'stall', step: 'began' },
  { kind: 'kill', step: 'sent' },
  { kind: 'kill', step: 'committing' },
  { kind: 'kill' },
];

/** The partition whose leader is killed. */
const targets: Readonly<Record<string, (bank: string, random: Random) => TopicPartition>> = {
  'transaction coordinator': (bank, random) => {
    const transactionalId = `${bank}-${random.int(SLOTS)}`;
    return { topic: '__transaction_state', partition: partitionForGroup(transactionalId, COORDINATORS) };
  },
  'group coordinator': (bank) => ({
    topic: '__consumer_offsets',
    partition: partitionForGroup(bank, COORDINATORS),
  }),
  'leader of orders': (bank, random) => ({ topic: `orders-${bank}`, partition: random.int(PARTITIONS) }),
  'leader of entries': (bank, random) => ({ topic: `entries-${bank}`, partition: random.int(PARTITIONS) }),
};

for (const client of ['java', 'skarab'] as const)
  test(
    `processors with the client of ${client} execute orders exactly once while they and nodes are killed`,
    { timeout: DURATION_MS + 400_000 },
    (t) => executeOrders(t, client),
  );

async function executeOrders(t: TestContext, client: BanksOptions['client']): Promise<void> {
  const tools = await requireTools(t);
  if (tools === undefined) return;
  t.diagnostic(`seed ${SEED}`);
  const { jvm, ours: distribution } = tools;
  const nodes = [1, 2, 3].map((id) => ({ id, roles: 'broker,controller' as const, distribution }));
  const cluster = await startCluster(t, { nodes, properties });
  const run = new JavaBanks(t, { jvm, bootstrapServers: cluster.bootstrapServers, seed: SEED, banks, client });
  await run.open();
  const endMs = Date.now() + DURATION_MS;
  const names = Object.keys(banks);
  const topics = names.flatMap((bank) => [`orders-${bank}`, `entries-${bank}`]);
  const leaders = new LeaderKills(cluster, ['__transaction_state', '__consumer_offsets', ...topics]);
  let kills = 0;
  let isOver = false;

  const killNodes = async (): Promise<void> => {
    const random = seededRandom(SEED);
    do {
      for (const target of shuffled(Object.values(targets), random)) {
        await simulateDelay(500 + random.int(1000));
        await leaders.kill(target(names[kills % names.length]!, random), random.int(MAX_DOWN_MS));
        kills++;
      }
    } while (Date.now() < endMs);
    isOver = true;
  };

  const strikeProcessors = async ({ slots }: Bank, seed: number): Promise<void> => {
    const random = seededRandom(seed);
    for (let i = 0; !isOver || i < 2 || slots.every(({ cuts }) => cuts === 0); i++) {
      await simulateDelay(random.int(4000));
      const slot = slots[random.int(slots.length)]!;
      const { kind, step } = processorFaults[i < 2 ? i : random.int(processorFaults.length)]!;
      if (step !== undefined) await slot.untilStep(step);
      if (kind === 'stall') await slot.stall(VACANT_MS);
      else {
        await slot.kill();
        if (random.int(3) === 0) await simulateDelay(VACANT_MS);
        await slot.start();
      }
    }
  };

  await Promise.all([killNodes(), ...run.banks.map((bank, i) => strikeProcessors(bank, SEED + i + 1))]);
  await run.settle(SETTLE_MS);
  await run.close();
  t.diagnostic(`${kills} kills of nodes, a quarter each: ${Object.keys(targets).join(', ')}`);

  for (const { name, audit, slots } of run.banks) {
    const sum = (what: 'kills' | 'cuts' | 'cutCommits' | 'stalls') =>
      slots.reduce((total, slot) => total + slot[what], 0);
    const results = {
      orders: audit.orders,
      transactions: audit.countOf('committed'),
      aborted: audit.countOf('aborted'),
      looks: audit.looks,
      'processors killed': sum('kills'),
      'during a transaction': sum('cuts'),
      'during a commit': sum('cutCommits'),
      stalled: sum('stalls'),
    };

    t.diagnostic(`${name}: ${JSON.stringify(results)}`);
    assert.deepEqual(audit.judge(), []);
    assert.ok(audit.isDone);
    assert.ok(audit.countOf('aborted') > 0 && sum('cuts') > 0, 'too few aborted or interrupted transactions');
  }
}

function shuffled<T>(items: readonly T[], random: Random): T[] {
  const left = [...items];
  return items.map(() => left.splice(random.int(left.length), 1)[0]!);
}
