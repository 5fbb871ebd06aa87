/**
 * Members of a streams application count the words in a topic, using a repartition topic and a state store. They also
 * copy the input topic.
 */
import assert from 'node:assert/strict';
import type { Logger } from '@skarab/base';
import { Kafka, text } from '@skarab/client';
import { type Streams, type StreamsOptions, Topology, topic } from '@skarab/streams';
import { MemoryEngine, startWithEngine } from '@skarab/streams/simulation';
import type { Admin } from '../clients/admin.ts';
import { addressesOf, CLIENT_TIMES } from '../clients/sim-client.ts';
import { WordWriter } from '../clients/word-writer.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { Fleet, type Service } from '../services/fleet.ts';
import type { SimProcess } from '../world/sim-process.ts';
import {
  checkCopies,
  HEARTBEAT_MS,
  readCommitted,
  SESSION_MS,
  type ServiceWorkload,
  untilRight,
} from './service-workload.ts';
import { FIRST_CLIENT, RECOVERY_MS } from './workload.ts';

export interface CountingOptions {
  readonly members: number;
  readonly guarantee: NonNullable<StreamsOptions['guarantee']>;
  readonly groupProtocol: 'auto' | 'classic';
  /**
   * If true, the settings for caches and standby replicas are chosen at random, and members sometimes lose their disks.
   * Members of a classic group then also start with either of two topologies.
   */
  readonly isVaried: boolean;
}

interface Member extends Service {
  readonly streams: Streams;
  readonly isExtended: boolean;
}

export const WORDS_TOPIC = 'words';
const PARTITIONS = 2;
const APPLICATION = 'counting';

const textTopic = (name: string) => topic(name, { key: text, value: text });

/** `isExtended` adds a first subtopology, so that the same task IDs mean other tasks. */
function counting(isExtended = false) {
  const app = new Topology();
  if (isExtended) app.table(textTopic('copies'), { name: 'extra' });
  const words = app.stream(textTopic(WORDS_TOPIC));
  words.mapValues((word, key) => `${key} ${word}`).to(textTopic('copies'));
  const counts = words.groupBy((word) => word, { name: 'by-word', key: text }).count({ name: 'totals' });
  counts
    .toStream()
    .mapValues((count, word) => `${word} ${count}`)
    .to(textTopic('counts'));
  return { app, store: counts.store };
}

export class Counting implements ServiceWorkload {
  readonly fleet: Fleet<Member>;
  readonly #simulation: Simulation;
  readonly #admin: Admin;
  readonly #options: StreamsOptions;
  readonly #isVaried: boolean;
  readonly #standbys: number;
  readonly #writer: WordWriter;
  readonly #disks = new Map<number, MemoryEngine>();

  constructor(simulation: Simulation, admin: Admin, { members, guarantee, groupProtocol, isVaried }: CountingOptions) {
    const choose = (): boolean => isVaried && simulation.random.int(2) === 0;
    this.#simulation = simulation;
    this.#admin = admin;
    this.#isVaried = isVaried;
    this.#standbys = Number(choose());

    this.#options = {
      applicationId: APPLICATION,
      guarantee,
      commitIntervalMs: 300,
      transactionTimeoutMs: 3000,
      rebalanceTimeoutMs: 6000,
      purgeIntervalMs: 1000,
      checkpointIntervalMs: choose() ? 2000 : 0,
      recordCacheBytes: choose() ? 10_000 : 0,
      stateCacheBytes: choose() ? 1000 : 1_000_000,
      consumer: { fetchMaxWaitMs: 500 },
      groupProtocol,
      ...(groupProtocol === 'classic' && {
        sessionTimeoutMs: SESSION_MS,
        heartbeatIntervalMs: HEARTBEAT_MS,
        standbyReplicas: this.#standbys,
        acceptableRecoveryLag: choose() ? 10_000 : 3,
        leaveGroup: choose() ? 'never' : 'auto',
      }),
    };

    this.#writer = new WordWriter(simulation, FIRST_CLIENT + 1, WORDS_TOPIC);
    this.fleet = new Fleet(simulation, members, (process, logger) => this.#launch(process, logger));
  }

  get acknowledged(): number {
    return this.#writer.written.length;
  }

  async open(): Promise<void> {
    const simulation = this.#simulation;
    const shape = { partitions: PARTITIONS, replicationFactor: simulation.nodes.length };
    for (const name of [WORDS_TOPIC, 'copies', 'counts'])
      await simulation.run('the topic exists', this.#admin.createTopic(name, shape, {}), RECOVERY_MS);
    const standbys = { 'streams.num.standby.replicas': String(this.#standbys) };
    await simulation.run('the group has standbys', this.#admin.configureGroup(APPLICATION, standbys), RECOVERY_MS);
  }

  async begin(): Promise<void> {
    for (const machine of this.fleet.machines) this.fleet.revive(machine);
    this.#writer.start();
    await this.#untilProgress();
  }

  async redivide(): Promise<void> {
    this.fleet.shutDown(this.fleet.revive(this.fleet.machines[0]!));
    await this.#untilProgress();
  }

  /** Sometimes wipes a machine's disk, so that its next process starts without state and with a new identity. */
  meddle(): void {
    const { random } = this.#simulation;
    const { machines } = this.fleet;
    if (this.#isVaried && random.int(4) === 0) this.#disks.delete(machines[random.int(machines.length)]!);
  }

  settle(): Promise<void> {
    return untilRight(this.#simulation, () => this.#mismatch(), HEARTBEAT_MS);
  }

  crashOtherSystems(): void {}

  async close(): Promise<void> {
    const simulation = this.#simulation;
    this.fleet.repair();
    await simulation.run('all words are written', this.#writer.stop(), RECOVERY_MS);
    await this.settle();
    const { written } = this.#writer;
    const expected = new Map(
      [...Map.groupBy(written, ({ word }) => word)].map(([word, those]) => [word, those.length]),
    );

    // Without transactions, late changelog records of a replaced member are not fenced, and they may lower a count.
    // Kafka Streams behaves the same.
    if (this.#options.guarantee === 'at-least-once' && this.fleet.lateUntilMs > 0) expected.clear();
    await this.#untilStored(expected);
    await simulation.run(
      'the members have closed',
      Promise.all(this.fleet.services.map((one) => one.close())),
      RECOVERY_MS,
    );

    const valuesOf = async (name: string): Promise<string[]> =>
      (await readCommitted(simulation, name, PARTITIONS)).flat().map(({ value }) => value);
    const isExact = this.#options.guarantee === 'exactly-once';
    const copies = await valuesOf('copies');
    const all = written.map(({ key, word }) => `${key} ${word}`);
    checkCopies('the copy', copies.toSorted(), all.toSorted(), isExact);
    const outputs = Map.groupBy(await valuesOf('counts'), (value) => value.split(' ')[0]!);
    for (const [word, count] of expected) this.#checkCounts(word, count, outputs.get(word) ?? []);
  }

  #checkCounts(word: string, count: number, outputs: readonly string[]): void {
    const counts = outputs.map((value) => Number(value.split(' ')[1]));
    if (this.#options.guarantee !== 'exactly-once') {
      assert.ok(Math.max(...counts) >= count, `${word} is counted too rarely`);
      return;
    }
    assert.equal(counts.at(-1), count, `the last count of ${word}`);
    assert.ok(
      counts.every((one, i) => one > (counts[i - 1] ?? 0)),
      `the counts of ${word} are ${counts}`,
    );
    if (this.#options.recordCacheBytes === 0) assert.equal(counts.length, count, `the counts of ${word} are ${counts}`);
  }

  /**
   * Waits until interactive queries return the expected count for every word. With at-least-once, duplicates can make a
   * count high enough too early, so this also waits until the members are idle.
   */
  async #untilStored(expected: ReadonlyMap<string, number>): Promise<void> {
    const { store } = counting();
    const found = new Map<string, number>();
    let processed = 0;

    const mismatch = (): string | undefined => {
      const before = processed;
      processed = this.#total('thread.process.total');
      for (const { streams } of this.fleet.services)
        for (const word of expected.keys())
          streams
            .query(store, { timeoutMs: 0 })
            .get(word)
            .then(
              (count = 0) => found.set(word, count),
              () => {},
            );
      const short = [...expected].find(([word, count]) => (found.get(word) ?? 0) < count);
      if (short !== undefined) return `the store has ${found.get(short[0])} for ${short}`;
      return this.#mismatch() ?? (processed === before ? undefined : 'the members are still working');
    };

    await untilRight(this.#simulation, mismatch, 4 * HEARTBEAT_MS);
  }

  async #launch(process: SimProcess, logger: Logger): Promise<Member> {
    const { nodes, random } = this.#simulation;
    const { clock, dialer, id } = process;
    const disk = this.#disks.get(id) ?? new MemoryEngine(random);
    this.#disks.set(id, disk);
    const kafka = new Kafka({ ...CLIENT_TIMES, bootstrapServers: addressesOf(nodes), clock, random, dialer, logger });
    const isExtended = this.#isVaried && this.#options.groupProtocol === 'classic' && random.int(3) === 0;
    const streams = await startWithEngine(kafka, counting(isExtended).app, this.#options, disk);
    const failed = streams.closed.then(() => new Promise<never>(() => {}));
    return { streams, isExtended, failed, close: () => streams.close({ timeoutMs: 50_000 }) };
  }

  #total(metric: string): number {
    const all = this.fleet.services.flatMap(({ streams }) => streams.metrics());
    return all.reduce((sum, { name, value }) => sum + (name === `org.apache.kafka.stream.${metric}` ? value : 0), 0);
  }

  async #untilProgress(): Promise<void> {
    await untilRight(this.#simulation, () => this.#mismatch());
    await this.#simulation.pass(HEARTBEAT_MS);
  }

  #mismatch(): string | undefined {
    if (!this.fleet.isCalm) return 'a member does not start';
    const activeOf = ({ streams }: Member) => streams.tasks().filter(({ role }) => role === 'active');
    const isExtended = this.fleet.services.find((member) => activeOf(member).length > 0)?.isExtended;
    const taskCount = (isExtended ? 3 : 2) * PARTITIONS;
    const tasks = this.fleet.services.filter((member) => member.isExtended === isExtended).map(activeOf);
    if (2 * tasks.length < this.fleet.services.length) return 'the topology of most members does not run';
    const running = tasks.flat().filter(({ phase }) => phase === 'running');
    const isEven = tasks.every(({ length }) => length > 0) && tasks.flat().length === taskCount;
    return isEven && new Set(running.map(({ task }) => task)).size === taskCount
      ? undefined
      : `the tasks are ${JSON.stringify(tasks)}`;
  }
}
