/**
 * Runs the real planner, executor, lease and throttles against a simulated cluster in virtual time, while brokers fail,
 * other people interfere, the state topic is not writable, and rebalancers crash. `SickCluster` checks each request,
 * and this file checks stops and outcomes.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { KafkaError, type Random, seededRandom, silentLogger, sleep } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { resolveSettings } from '@skarab/config/settings';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { Execution } from '../src/core/execution/execution.ts';
import { type ExecutionStatus, hasEnded } from '../src/core/execution/status.ts';
import { executionSettings } from '../src/core/execution-settings.ts';
import type { Proposal } from '../src/core/proposal/proposal.ts';
import type { Operation } from '../src/core/proposal/request.ts';
import { RebalanceError } from '../src/core/rebalance-error.ts';
import { latestExecution, requestAdjustment, saveStart } from '../src/host/execution-records.ts';
import { Executor } from '../src/host/executor.ts';
import { Lease, type LeaseStore } from '../src/host/lease.ts';
import { Throttles } from '../src/host/throttles.ts';
import { proposeNow } from '../src/testing/random-cluster.ts';
import { entriesOf, LISTS, lost, nameOf, type Partition, RATES, SickCluster } from './sick-cluster.ts';

const SETTINGS = { maxThrottle: 1e6, minThrottle: 1e5, stallMs: 120_000, deadBrokerMs: 10_000, diskMinGap: 0 };
const { diskMinGap: _, ...EXECUTION } = SETTINGS;
const LIMITS = { ...resolveSettings(executionSettings, EXECUTION), diskCapacityThreshold: 0.8 };
const SICK_SECONDS = 40;
/** How long a stop may take, even if the state topic stays unwritable. */
const STOP_SECONDS = 25;

class World {
  readonly clock = new ManualClock(0);
  readonly cluster: SickCluster;
  readonly random: Random;
  readonly values = new Map<string, { json: string; version: number }>();
  isWritable = true;
  process: { readonly crashed: AbortController; executor?: Executor } | undefined;
  failure: unknown;
  #count = 0;

  constructor(seed: number) {
    this.random = seededRandom(seed);
    this.cluster = new SickCluster(this.random, this.pick(['aabbc', 'aabbcc', 'aaabc', 'abcdd', 'aabbb']).split(''));
    this.cluster.hidesDead = this.random.int(3) === 0;
    for (const topic of ['a', 'b', 'c']) this.createTopic(topic);
  }

  get status(): ExecutionStatus | undefined {
    return latestExecution(this.store())?.status;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.random.int(items.length)]!;
  }

  anyBroker(): number {
    return this.random.int(this.cluster.racks.length);
  }

  /** Returns three brokers in as many racks as possible. Those with low IDs are more likely. */
  anyReplicas(): number[] {
    const { racks } = this.cluster;
    const ranked = racks.map((_, id) => [id, this.random.next() * (1 + id)] as const).sort((a, b) => a[1] - b[1]);
    const ids = ranked.map(([id]) => id);
    const firsts = ids.filter((id) => ids.find((other) => racks[other] === racks[id]) === id);
    return [...new Set([...firsts, ...ids])].slice(0, 3);
  }

  createTopic(topic: string): void {
    const { cluster } = this;
    const topicId = `id${this.#count++}`;
    cluster.partitions = cluster.partitions.filter((state) => state.topic !== topic);
    for (const config of LISTS) cluster.setForeign(`TOPIC ${topic} ${config}`, undefined);
    for (let partition = 0; partition < 5; partition++) {
      const replicas = this.anyReplicas();
      const load = { size: 5e5 + this.random.int(3e6), bytesIn: this.pick([0, 0, 150_000]), produced: 0 };
      cluster.partitions.push({ topic, topicId, partition, replicas, isr: replicas, leader: replicas[0]!, ...load });
    }
  }

  /** Returns one process's view of the state topic. A write takes a while, and a failed one may have been stored. */
  store(signal?: AbortSignal): LeaseStore {
    return {
      writer: `writer${this.#count++}`,
      isUsable: true,
      get: (name) => JSON.parse(this.values.get(name)?.json ?? '[]')[0],
      versionOf: (name) => this.values.get(name)?.version ?? -1,
      refresh: async () => 0,
      deleteObsolete: async () => {},
      put: async (name, value, check) => {
        const [json, isWritable] = [JSON.stringify([value]), this.isWritable];
        await sleep(this.clock, isWritable ? this.pick([1, 1, 1, 1200]) : 5000);
        signal?.throwIfAborted();
        check?.();
        if (!isWritable) throw lost();
        this.values.set(name, { json, version: this.#count++ });
        if (this.random.next() < this.cluster.lossRate) throw lost();
      },
    };
  }

  /** Starts a rebalancer that starts or resumes the execution, or takes back what an ended one has left. */
  launch(proposal: Proposal): void {
    const process: NonNullable<World['process']> = { crashed: new AbortController() };
    const { signal } = process.crashed;
    const cluster = new Proxy(this.cluster, {
      get: (target, name) => (signal.aborted ? () => Promise.reject(signal.reason) : Reflect.get(target, name)),
    });
    const context = { cluster, clock: this.clock, logger: silentLogger };

    const run = async (): Promise<unknown> => {
      const lease = await Lease.acquire(context, this.store(signal), LIMITS.leaseMs, signal);
      try {
        const { progress } = new Execution(proposal.moves, LIMITS, 0);
        const status = { id: 'x', state: 'running', progress, notes: [] } as unknown as ExecutionStatus;
        const record = latestExecution(lease.store) ?? (await saveStart(lease, proposal, status, LIMITS));
        if (hasEnded(record.status)) return await new Throttles(cluster, lease).restore();
        process.executor = new Executor(context, lease, record, proposal);
        return await process.executor.run(signal);
      } finally {
        await lease.release();
      }
    };

    this.process = process;
    void run()
      .catch((error: unknown) => {
        if (!signal.aborted && !(error instanceof KafkaError)) this.failure = error;
      })
      .finally(() => {
        if (this.process === process) this.process = undefined;
      });
  }

  async second(): Promise<void> {
    this.cluster.tick();
    for (let quarter = 0; quarter < 4; quarter++) {
      this.clock.advance(250);
      await setImmediate();
    }
    assert.ifError(this.failure);
    assert.deepEqual(this.cluster.violations, []);
  }

  /** Lets rebalancers run until the execution has ended. */
  async finish(proposal: Proposal): Promise<ExecutionStatus> {
    for (let second = 0; second < 1500; second++) {
      const { status, process } = this;
      if (process === undefined && status !== undefined && hasEnded(status)) return status;
      if (process === undefined) this.launch(proposal);
      await this.second();
    }
    assert.fail(`the execution does not end: ${JSON.stringify(this.process?.executor?.status)}`);
  }

  propose(operation: Operation): Proposal | undefined {
    this.cluster.tick();
    const snapshot = { ...this.cluster.snapshot(), observedMs: 1 };
    for (const { name, partitions } of snapshot.topics)
      for (const state of partitions) {
        const { bytesIn } = this.find({ topic: name, partition: state.partition })!;
        state.rates = { bytesIn, bytesOut: 0, appends: 0, records: 0 };
      }

    try {
      return proposeNow(snapshot, operation, SETTINGS);
    } catch (error) {
      if (error instanceof RebalanceError) return undefined;
      throw error;
    }
  }

  find(wanted: { topic: string; partition: number; topicId?: string }): Partition | undefined {
    return this.cluster.partitions.find(
      (state) => nameOf(state) === nameOf(wanted) && state.topicId === (wanted.topicId ?? state.topicId),
    );
  }
}

function changeForeignThrottle(world: World): void {
  const { cluster, random } = world;
  const key = `BROKER ${world.pick(['', world.anyBroker()])} ${world.pick(RATES)}`;
  cluster.setForeign(key, world.pick([undefined, `${600_001 + random.int(1e5)}`, `${2_000_000 + random.int(1e5)}`]));

  const list = `TOPIC ${world.pick(['a', 'b', 'c'])} ${world.pick(LISTS)}`;
  const entry = `${random.int(5)}:9`;
  if (random.int(3) === 0) cluster.setForeign(list, undefined);
  else
    for (const configs of [cluster.configs, cluster.foreign])
      configs.set(list, [...new Set([...entriesOf(configs.get(list)), entry])].join());
}

/** The things that can happen in a second. Throttles change more often, so that changes meet. */
const FAULTS: readonly ((world: World) => unknown)[] = [
  (world) => world.cluster.down.size < 2 && world.cluster.down.add(world.anyBroker()),
  ({ cluster }) => cluster.down.clear(),
  (world) => world.createTopic(world.pick(['a', 'b', 'c', 'd'])),
  (world) => world.cluster.ballast.set(world.anyBroker(), 0.8 * world.cluster.diskBytes),
  (world) => Object.assign(world, { isWritable: !world.isWritable }),
  (world) => Object.assign(world.pick(world.cluster.partitions), { bytesIn: 200_000 }),
  (world) => {
    const state = world.pick(world.cluster.partitions);
    const target = world.anyReplicas();
    // A reassignment to the execution's own target cannot be told from its own.
    if (state.leader >= 0) world.cluster.assign(state, target.slice(0, 2), true);
  },
  (world) => {
    world.process?.crashed.abort();
    world.process = undefined;
  },
];

async function runSickExecution(seed: number): Promise<string> {
  const world = new World(seed);
  const { cluster, random } = world;
  for (let count = random.int(4); count > 0; count--) changeForeignThrottle(world);
  if (random.int(3) === 0) cluster.down.add(world.anyBroker());
  const leaving = random.int(2) === 0 ? [world.anyBroker()] : [];
  const proposal = world.propose(
    leaving.length > 0 ? { kind: 'remove-brokers', brokers: leaving } : { kind: 'rebalance' },
  );
  if (proposal === undefined) return 'rejected';

  // The check before each step must not rely on the plan.
  const moved = world.anyBroker();
  if (random.int(4) === 0 && !cluster.hidesDead) cluster.racks[moved] = 'a';
  cluster.lossRate = world.pick([0, 0.02, 0.08]);
  const stopAt = random.int(2) === 0 ? 2 + random.int(12) : -1;

  for (let second = 0; second < SICK_SECONDS; second++) {
    if (world.process === undefined) world.launch(proposal);
    if (second === stopAt && world.process!.executor !== undefined) await checkStop(world);
    if (random.int(4) === 0) changeForeignThrottle(world);
    if (random.int(5) === 0) world.pick(FAULTS)(world);
    await world.second();
  }

  Object.assign(cluster, { lossRate: 0 }).down.clear();
  world.isWritable = true;
  const status = await world.finish(proposal);
  await checkEnd(world, proposal, status);
  return status.state;
}

async function checkStop(world: World): Promise<void> {
  const { cluster } = world;
  world.isWritable = world.random.int(2) === 0;
  // Let the lease run out, so that it cannot cover the cancellations.
  for (let second = 0; !world.isWritable && second < 15; second++) await world.second();
  if (world.process?.executor === undefined) return;
  world.process.executor.stop();
  cluster.mayStart = false;
  for (let second = 0; second < STOP_SECONDS; second++) await world.second();
  assert.deepEqual(cluster.partitions.filter(({ moving }) => moving?.isForeign === false).map(nameOf), []);

  // No crash may happen before the stop has been stored.
  world.isWritable = true;
  for (let second = 0; second < STOP_SECONDS; second++) await world.second();
}

async function checkEnd(world: World, proposal: Proposal, { state, notes }: ExecutionStatus): Promise<void> {
  const { cluster } = world;
  for (const move of proposal.moves) {
    const now = world.find(move);
    if (now === undefined || now.isTouched) continue;
    const allowed = state === 'succeeded' ? [move.to] : [move.from, move.to];
    assert.ok(allowed.map(String).includes(String(now.replicas)), `${nameOf(move)} is on ${now.replicas} at the end`);
    assert.ok(!notes.some((note) => note.startsWith(`${nameOf(move)} was not moved: another tool`)), notes.join());
  }

  for (let second = 0; second < 300 && cluster.partitions.some(({ moving }) => moving); second++) {
    for (const partition of cluster.partitions) partition.bytesIn = 0;
    await world.second();
  }
  world.launch(proposal);
  await world.finish(proposal);
  assert.deepEqual(cluster.configs, cluster.foreign);
}

const SEEDS = seeds(50, [53, 91]);

test('on a sick cluster, no request breaks a rule, a stop takes effect, and only own throttles are taken back', async (t) => {
  const outcomes: string[] = [];
  for (const seed of SEEDS)
    outcomes.push(
      await runSickExecution(seed).catch((cause: unknown) => Promise.reject(new Error(`seed ${seed}`, { cause }))),
    );
  const counts = [...Map.groupBy(outcomes, String)].map(([state, { length }]) => `${length} ${state}`);
  t.diagnostic(counts.join(', '));
  if (SEEDS.length >= 50) assert.equal(counts.length, 4);
});

test('busy partitions move although the producers speed up and the throttle is lowered meanwhile', async () => {
  for (const seed of [1, 2]) {
    const world = new World(seed);
    const { cluster } = world;
    for (const state of cluster.partitions) Object.assign(state, { bytesIn: 0, size: 2e7 });
    const proposal = world.propose({ kind: 'remove-brokers', brokers: [0] })!;
    world.launch(proposal);
    for (let second = 0; second < 8; second++) await world.second();

    for (const state of cluster.partitions) state.bytesIn = 150_000;
    void requestAdjustment(world.store(), 'x', { maxThrottle: 800_000 });
    for (let second = 0; second < 8; second++) await world.second();
    assert.equal(cluster.rateOf(RATES[0]!, 0), 800_000);

    const { state, notes } = await world.finish(proposal);
    assert.deepEqual([seed, state, notes], [seed, 'succeeded', []]);
  }
});

test('busy partitions move although the network carries less than the throttle', async () => {
  const world = new World(1);
  for (const state of world.cluster.partitions)
    Object.assign(state, { bytesIn: 50_000, size: 1e6, replicas: [0], isr: [0], leader: 0 });
  world.cluster.efficiency = 0.3;
  const { state, notes } = await world.finish(world.propose({ kind: 'remove-brokers', brokers: [0] })!);
  assert.deepEqual([state, notes], ['succeeded', []]);
});

test('a stop cancels long moves although the lease cannot be renewed', async () => {
  const world = new World(1);
  for (const state of world.cluster.partitions) state.size = 5e7;
  world.launch(world.propose({ kind: 'remove-brokers', brokers: [0] })!);
  const isMoving = () => world.cluster.partitions.some(({ moving }) => moving !== undefined);
  while (!isMoving()) await world.second();

  world.isWritable = false;
  for (let second = 0; second < 15; second++) await world.second();
  world.process!.executor!.stop();
  for (let second = 0; second < 12; second++) await world.second();
  assert.equal(isMoving(), false);
});

test('an execution does not succeed if another tool undoes one of its moves before the end', async () => {
  const world = new World(1);
  const proposal = world.propose({ kind: 'rebalance' })!;
  world.launch(proposal);
  const findDone = () => proposal.moves.find((move) => String(world.find(move)!.replicas) === String(move.to));
  while ((world.process!.executor?.status.progress.done ?? 0) === 0) await world.second();
  await world.second();
  const move = findDone()!;
  world.cluster.assign(world.find(move)!, move.to.slice(0, 2), true);
  const { state, notes } = await world.finish(proposal);
  assert.deepEqual([state, /nother tool has/.test(notes.join())], ['failed', true]);
});
