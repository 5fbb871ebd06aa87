/**
 * Disaster recovery drills: applications move from cluster A to B and back, with the replicator's commands.
 *
 * The model is the set of values that the consumer group has read. After each move, the group must find every record
 * that it has not read. With exactly-once, it must find no record that it has read.
 */
import assert from 'node:assert/strict';
import { KafkaError } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import '@skarab/connect-mirror/tasks';
import { failback, failover, type OperationOptions, Replicator, recopy, verify } from '@skarab/replicator';
import { addressesOf, CLIENT_TIMES, SimClient } from '../clients/sim-client.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { Fleet } from '../services/fleet.ts';
import { Site, type SiteRecord } from '../services/site.ts';
import { REPLICATION_FILE } from './replication.ts';
import { SERVICE_RECOVERY_MS } from './service-workload.ts';
import type { Workload } from './workload.ts';

const PLAIN = { topic: 'events', partition: 0 };
const TRANSACTIONAL = { topic: 'events', partition: 1 };
const COMPACTED = { topic: 'latest', partition: 0 };
/** It has two replicas, and allows unclean elections. */
const RISKY = { topic: 'risky', partition: 0 };
const PARTITIONS = [PLAIN, TRANSACTIONAL, COMPACTED, RISKY];

const FIRST_COMMAND = 300;
const MAX_COMMAND_MS = 10_000;
/** Longer than a broker's session, so that the controller notices its death. */
const OUTAGE_MS = 4500;

const valuesOf = (records: readonly SiteRecord[]): string[] => records.map(({ value }) => value);
const latestOf = (records: readonly SiteRecord[]): SiteRecord[] => [
  ...new Map(records.map((record) => [record.key, record])).values(),
];

export class Drill implements Workload {
  readonly a: Site;
  readonly b: Site;
  readonly #simulation: Simulation;
  readonly #isExactlyOnce: boolean;
  readonly #file: Readonly<Record<string, string>>;
  readonly #fleet: Fleet<Replicator>;
  readonly #seen = new Set<string>();
  #commands = 0;
  #failbacks = 0;
  /** Whether the group must continue at exactly its next record. */
  #isExact: boolean;

  constructor(simulation: Simulation, isExactlyOnce: boolean) {
    this.#simulation = simulation;
    this.#isExactlyOnce = isExactlyOnce;
    this.#isExact = isExactlyOnce;
    this.a = new Site(simulation, 'A', 196, simulation.remoteNodes);
    this.b = new Site(simulation, 'B', 197, simulation.nodes);
    this.#file = {
      ...REPLICATION_FILE,
      'A.bootstrap.servers': addressesOf(this.a.nodes).join(),
      'B.bootstrap.servers': addressesOf(this.b.nodes).join(),
      'B.exactly.once.source.support': isExactlyOnce ? 'enabled' : 'disabled',
      'A.heartbeat.interval.ms': REPLICATION_FILE['B.heartbeat.interval.ms'],
      'A.session.timeout.ms': REPLICATION_FILE['B.session.timeout.ms'],
      'A.rebalance.timeout.ms': REPLICATION_FILE['B.rebalance.timeout.ms'],
      'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
    };
    this.#fleet = new Fleet(simulation, 1, ({ clock, dialer }, logger) =>
      Replicator.start({
        properties: this.#file,
        clients: { ...CLIENT_TIMES, dialer },
        clock,
        random: simulation.random,
        logger,
      }),
    );
  }

  get acknowledged(): number {
    return this.a.sent + this.b.sent;
  }

  async open(): Promise<void> {
    const compacted = { 'cleanup.policy': 'compact', 'segment.ms': '500', 'min.cleanable.dirty.ratio': '0.01' };
    const risky = { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' };
    for (const topic of [
      { name: PLAIN.topic, partitions: 2 },
      { name: COMPACTED.topic, partitions: 1, configs: compacted },
      { name: RISKY.topic, partitions: 1, replicationFactor: 2, configs: risky },
    ])
      await this.#run('a topic exists', this.a.admin.ensureTopic(topic));
    this.#fleet.repair();
  }

  /** Writes and reads for a while. Sometimes the replicator crashes. */
  async work(site: Site): Promise<void> {
    const { random } = this.#simulation;
    for (let round = random.int(4); round >= 0; round--) {
      if (random.int(4) === 0) this.#crashReplicator(random.int(2000));
      const writes = PARTITIONS.map((one) => site.write(one, one === TRANSACTIONAL ? random.int(300) : undefined));
      await this.#run('records are written', Promise.all(writes));
      await this.#simulation.pass(random.int(1000));
      await this.#consume(site);
    }
  }

  /** Makes A lose records in an unclean election. The replicator may have copied them, and may be down meanwhile. */
  async electUncleanly(): Promise<void> {
    const simulation = this.#simulation;
    const [leader, follower] = await this.#run('both replicas are in sync', this.a.replicasOf(RISKY));
    follower.kill();
    await simulation.pass(OUTAGE_MS);
    await this.#run('the leader has more records', this.a.write(RISKY));
    await simulation.pass(simulation.random.int(2000));

    if (simulation.random.int(2) === 0) this.#crashReplicator(3 * OUTAGE_MS);
    leader.kill();
    follower.start();
    for (let burst = 0; burst < 3; burst++) await this.#run('the follower has other records', this.a.write(RISKY));
    leader.start();
    await this.#run('both replicas are in sync', this.a.replicasOf(RISKY));
    await this.#consume(this.a);
  }

  /** Moves the applications away from a site. A transaction is still open when the command begins. */
  async leave(from: Site): Promise<void> {
    const to = from === this.a ? this.b : this.a;
    const last = from.write(TRANSACTIONAL, this.#simulation.random.int(MAX_COMMAND_MS));
    await this.#simulation.pass(1000);
    const attempts = await this.#operate(from === this.a ? failover : failback);
    // The first failback withholds its offset runs for a moment, so they are lost if it is killed then.
    if (from === this.b && this.#failbacks++ === 0 && attempts > 1) this.#isExact = false;
    await this.#run('the last transaction has ended', last);

    for (const partition of PARTITIONS) {
      const what = `${partition.topic}-${partition.partition} in ${to.name}`;
      const left = await this.#read(from, partition);
      const found = await this.#read(to, partition);
      const offset = await this.#run('the offset is read', to.offsetIn(partition));
      assert.ok(offset !== undefined, `the group has no offset for ${what}`);

      const next = valuesOf(found.filter((record) => record.offset >= offset));
      const unread = valuesOf(partition === COMPACTED ? latestOf(left) : left).filter((one) => !this.#seen.has(one));
      // Records that A has lost stay in B, where the group may never read them.
      const isOwn = (value: string) => partition !== RISKY || from === this.a || value.startsWith(from.name);
      const skipped = unread.filter((value) => isOwn(value) && !next.includes(value));
      assert.deepEqual(skipped, [], `the group skips records of ${what}`);

      const repeated = next.filter((value) => this.#seen.has(value));
      if (this.#isExact && partition !== RISKY) assert.deepEqual(repeated, [], `the group repeats records of ${what}`);
    }
  }

  /** Waits until `verify` has a final result, checks it against the records, and repairs a copy that differs. */
  async verify(): Promise<void> {
    const different = await this.#findDifferent();
    if (different.length === 0) return;
    // Without exactly-once, an interrupted failback leaves duplicates in A that B does not have.
    if (this.#isExactlyOnce) assert.deepEqual(different, [RISKY.topic], 'only an unclean election makes a copy differ');
    await this.#operate((options) => recopy({ ...options, isForced: true }, different));
    assert.deepEqual(await this.#findDifferent(), []);
  }

  async close(): Promise<void> {
    await this.work(this.a);
    await this.verify();
  }

  /** Lets the group read some more records. Like a consumer, it continues where the log diverges after a truncation. */
  async #consume(site: Site): Promise<void> {
    for (const partition of PARTITIONS) {
      const records = await this.#read(site, partition);
      const unread = records.filter(({ value }) => !this.#seen.has(value));
      const count = this.#simulation.random.int(unread.length + 1);
      for (const { value } of unread.slice(0, count)) this.#seen.add(value);
      const offset = unread[count]?.offset ?? (records.at(-1)?.offset ?? -1) + 1;
      await this.#run('the group has committed', site.commit(partition, offset));
    }
  }

  async #findDifferent(): Promise<string[]> {
    const endMs = this.#simulation.clock.monotonicMs() + SERVICE_RECOVERY_MS;
    for (; ; await this.#simulation.pass(2000)) {
      const results = await this.#run('verify has ended', verify(this.#commandIn(this.#newProcess())));
      const wrong = results.filter(({ isRight }) => !isRight);
      if (results.length < PARTITIONS.length || wrong.some(({ verdict }) => verdict !== 'different')) {
        assert.ok(this.#simulation.clock.monotonicMs() < endMs, `the copies stay behind: ${JSON.stringify(wrong)}`);
        continue;
      }

      for (const partition of PARTITIONS.filter((one) => !wrong.some(({ topic }) => topic === one.topic))) {
        const comparable = async (site: Site): Promise<string[]> => {
          const records = await this.#read(site, partition);
          if (partition === COMPACTED) return valuesOf(latestOf(records)).sort();
          return this.#isExactlyOnce ? valuesOf(records) : [...new Set(valuesOf(records))];
        };
        assert.deepEqual(await comparable(this.b), await comparable(this.a), 'verify has accepted a wrong copy');
      }
      return [...new Set(wrong.map(({ topic }) => topic))];
    }
  }

  /** Runs a command to its end. It is often killed once, at any moment, and then run again. Returns the attempts. */
  async #operate(command: (options: OperationOptions) => Promise<unknown>): Promise<number> {
    const { random, clock } = this.#simulation;
    const endMs = clock.monotonicMs() + SERVICE_RECOVERY_MS;
    for (let attempt = 1; ; attempt++) {
      const lifeMs = attempt === 1 ? random.int(2 * MAX_COMMAND_MS) : SERVICE_RECOVERY_MS;
      const process = this.#newProcess();
      const death = new Promise<string>((resolve) => clock.after(lifeMs, () => resolve('it was killed')));
      let waits: readonly string[] = [];
      const onWait = (reasons: readonly string[]): void => {
        waits = reasons;
      };
      const result = command({ ...this.#commandIn(process), onWait }).then(
        () => undefined,
        (error: unknown) => (error instanceof KafkaError ? error.message : Promise.reject(error)),
      );

      const failure = await this.#simulation.run('a command has ended', Promise.race([result, death]), 2 * lifeMs + 1);
      process.kill();
      this.#fleet.note(`${command.name}: ${failure ?? 'done'}`, 0);
      if (failure === undefined) return attempt;
      assert.ok(clock.monotonicMs() < endMs, `${command.name} does not succeed: ${failure}. ${waits.join(' ')}`);
      await this.#simulation.pass(500);
    }
  }

  #newProcess(): SimClient {
    return new SimClient(this.#simulation, FIRST_COMMAND + this.#commands++);
  }

  #commandIn({ environment: { clock, dialer, random } }: SimClient): OperationOptions {
    const { logger } = this.#simulation;
    return { properties: this.#file, clients: { ...CLIENT_TIMES, dialer }, clock, random, logger };
  }

  #crashReplicator(downMs: number): void {
    this.#fleet.kill(this.#fleet.revive(this.#fleet.machines[0]!));
    this.#simulation.clock.after(downMs, () => this.#fleet.repair());
  }

  #read(site: Site, partition: TopicPartition): Promise<SiteRecord[]> {
    return this.#run('a partition is read', site.read(partition));
  }

  #run<Result>(what: string, work: Promise<Result>): Promise<Result> {
    return this.#simulation.run(what, work, SERVICE_RECOVERY_MS);
  }
}
