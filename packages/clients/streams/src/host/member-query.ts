/** Runs an interactive query: finds the task that owns a key, and reads its committed state. */
import { KafkaError, StateError, sleep, TimeSlice } from '@skarab/base';
import type { SerdeTraits } from '../core/formats/serdes.ts';
import { keyOf } from '../core/runtime/assignment.ts';
import type { CachedStore } from '../core/runtime/cached-store.ts';
import type { ByteStore } from '../core/state/byte-store.ts';
import { storeReader } from '../core/state/store-reader.ts';
import type {
  KeyRange,
  KeyValueReader,
  VersionedReader,
  WindowEntry,
  WindowReader,
} from '../core/state/store-types.ts';
import { samplePartitionKeys, serializePartitionKey } from '../core/state/windowed-entries.ts';
import { inputsOf, type StorePlan, type Subtopology } from '../core/topology/plan.ts';
import { findPartitioner, type KeyPartitioner, PARTITIONERS } from './key-placement.ts';
import type { Member } from './member.ts';
import { type KeyOwner, NotOwnerError, type QueryOptions } from './query-types.ts';

type Reader = KeyValueReader<unknown, unknown> & VersionedReader<unknown, unknown> & WindowReader<unknown, unknown>;

const DEFAULT_TIMEOUT_MS = 10_000;
const POLL_MS = 20;
const GLOBAL = -1;
/**
 * How many keys show the partitioner. With two partitions, a wrong one explains them all once in four billion times.
 */
const SAMPLE_LENGTH = 32;
/** How long a partitioner that a full sample has shown is used without another sample. */
const SAMPLE_MAX_AGE_MS = 10_000;

/**
 * Implements the query methods for all kinds of stores. The overloads of `Streams.query` expose only those that fit the
 * store.
 */
export class MemberQuery {
  readonly #member: Member;
  readonly #plan: StorePlan;
  /** The subtopology that owns the store, or undefined for a global table. */
  readonly #subtopology: Subtopology | undefined;
  readonly #options: QueryOptions;

  /** @throws StateError if the application has no such store. */
  constructor(member: Member, name: string, options: QueryOptions) {
    const { subtopologies, globalStores } = member.dependencies.plan;
    const all = [...subtopologies.flatMap(({ stores }) => stores), ...globalStores];
    const plan = all.find((store) => store.name === name);
    if (plan === undefined)
      throw new StateError(
        `the application has no store ${name}; its stores are ${all.map((store) => store.name).join(', ')}`,
      );
    if (typeof options.partitioner === 'string' && !Object.hasOwn(PARTITIONERS, options.partitioner))
      throw new TypeError(`partitioner must be a function, or one of ${Object.keys(PARTITIONERS).join(', ')}`);
    this.#member = member;
    this.#plan = plan;
    this.#subtopology = subtopologies.find(({ stores }) => stores.includes(plan));
    this.#options = options;
  }

  async ownerOf(key: unknown): Promise<KeyOwner> {
    const isInner = typeof key !== 'object' || key === null || !('key' in key && 'start' in key);
    const { layout, key: serde } = this.#plan;
    const isWindowed = 'retentionMs' in layout || (isInner && (serde as SerdeTraits).windowSize !== undefined);
    const has = (reader: Reader): boolean =>
      isWindowed
        ? [...reader.windows(key)].length > 0
        : (reader as VersionedReader<unknown, unknown>).get(key) !== undefined;
    return this.#ownerOf(await this.#locate(key, isInner, has));
  }

  async owners(): Promise<KeyOwner[]> {
    this.#checkOpen();
    if (this.#subtopology === undefined) return [this.#ownerOf(GLOBAL)];
    return Array.from({ length: await this.#taskCount() }, (_, partition) => this.#ownerOf(partition));
  }

  get(key: unknown, asOf?: number): Promise<unknown> {
    return this.#read(key, false, (reader: VersionedReader<unknown, unknown>) => reader.get(key, asOf));
  }

  windows(key: unknown, from?: number, to?: number): Promise<WindowEntry<unknown>[]> {
    return this.#read(key, true, (reader) => [...reader.windows(key, from, to)]);
  }

  async *entries(range?: KeyRange<unknown>): AsyncGenerator<[unknown, unknown]> {
    const { context } = this.#member.dependencies;
    await this.#prepare();
    const partitions = this.#subtopology === undefined ? [GLOBAL] : this.#ownPartitions();
    const slice = new TimeSlice(context.clock);
    for (const partition of partitions) {
      await this.#untilReadable(partition);
      for (const entry of this.#createReader(partition).entries(range)) {
        yield entry;
        if (slice.isOver) await slice.renew();
      }
    }
  }

  async #read<Result>(key: unknown, isInner: boolean, read: (reader: Reader) => Result): Promise<Result> {
    const partition = await this.#locate(key, isInner, (reader) => {
      const result = read(reader);
      return Array.isArray(result) && isInner ? result.length > 0 : result !== undefined;
    });
    await this.#untilReadable(partition);
    return read(this.#createReader(partition));
  }

  async #prepare(): Promise<void> {
    this.#checkOpen();
    await this.#member.querySerdes.prepare(this.#plan);
  }

  #checkOpen(): void {
    if (this.#member.isClosing) throw new StateError('the application is closed');
  }

  /**
   * Returns the partition that has the key, or that would have it. `has` looks for the key in one partition.
   *
   * @throws KafkaError with the code UNKNOWN_PARTITIONER.
   */
  async #locate(key: unknown, isInner: boolean, has: (reader: Reader) => boolean): Promise<number> {
    await this.#prepare();
    const bytes = serializePartitionKey(this.#plan, this.#subtopology, key, isInner);
    if (this.#subtopology === undefined) return GLOBAL;
    const count = await this.#taskCount();
    const { partitioner: given } = this.#options;
    if (given !== undefined)
      return this.#checked((typeof given === 'string' ? PARTITIONERS[given] : given)(bytes, count), count);
    const usual = PARTITIONERS.murmur2(bytes, count);
    if (this.#subtopology.sourceTopics.length === 0 || count === 1) return usual;

    for (let isLastTry = false; ; isLastTry = true) {
      const readable = this.#ownPartitions().filter((partition) => this.#storeOf(partition) !== undefined);
      const likeliestFirst = readable.toSorted((a, b) => Number(b === usual) - Number(a === usual));
      const found = likeliestFirst.find((partition) => has(this.#createReader(partition)));
      if (found !== undefined) return found;

      const { partitioner, isCertain } = this.#sample(readable, count);
      const restoring = this.#ownPartitions().filter((partition) => !readable.includes(partition));
      if (partitioner !== undefined && (isCertain || restoring.length === 0)) return partitioner(bytes, count);
      if (readable.length === count) return usual;
      if (restoring.length === 0) throw this.#unknownPartitioner();
      if (isLastTry) throw this.#notReady();
      await Promise.all(restoring.map((partition) => this.#untilReadable(partition)));
    }
  }

  /** Finds the partitioner from the first keys of these partitions. */
  #sample(
    partitions: readonly number[],
    count: number,
  ): { partitioner: KeyPartitioner | undefined; isCertain: boolean } {
    const { partitioners, dependencies } = this.#member;
    const nowMs = dependencies.context.clock.monotonicMs();
    const known = partitioners.get(this.#plan);
    if (known !== undefined && nowMs < known.untilMs) return { partitioner: known.partitioner, isCertain: true };

    const keys = partitions.flatMap((partition) =>
      samplePartitionKeys(this.#plan, this.#subtopology!, this.#committed(partition), SAMPLE_LENGTH).map((key) => ({
        key,
        partition,
      })),
    );
    const partitioner = findPartitioner(keys, count);
    const isCertain = new Set(keys.map(({ key }) => key.join())).size >= SAMPLE_LENGTH;
    if (isCertain) partitioners.set(this.#plan, { partitioner, untilMs: nowMs + SAMPLE_MAX_AGE_MS });
    return { partitioner, isCertain };
  }

  #checked(partition: number, count: number): number {
    if (Number.isInteger(partition) && partition >= 0 && partition < count) return partition;
    throw new RangeError(`the partitioner has returned ${partition}, but ${this.#plan.name} has ${count} partitions`);
  }

  #unknownPartitioner(): KafkaError {
    const text = `another member may have the key, because no known partitioner has placed the keys of ${this.#plan.name}`;
    return new KafkaError('UNKNOWN_PARTITIONER', `${text} (pass the option partitioner, or repartition the input)`);
  }

  #ownPartitions(): number[] {
    return this.#member.dependencies.group.member.target
      .filter(
        ({ subtopology, role }) =>
          subtopology === this.#subtopology?.id && (role === 'active' || this.#options.allowStale),
      )
      .map(({ partition }) => partition)
      .sort((a, b) => a - b);
  }

  async #taskCount(): Promise<number> {
    const { cluster } = this.#member.dependencies.inputs.reader.context;
    const { timeoutMs = DEFAULT_TIMEOUT_MS } = this.#options;
    const inputs = inputsOf(this.#subtopology!);
    for (const topic of inputs)
      if (cluster.metadata.partitionCountOf(topic) === 0) await cluster.leaderOf(topic, 0, timeoutMs);
    return Math.max(...inputs.map((topic) => cluster.metadata.partitionCountOf(topic)));
  }

  #ownerOf(partition: number): KeyOwner {
    if (this.#subtopology === undefined) return { partition, isLocal: true, active: undefined, standbys: [] };
    const { target, endpoints } = this.#member.dependencies.group.member;
    const key = keyOf({ subtopology: this.#subtopology.id, partition, role: 'active' });
    const inputs = inputsOf(this.#subtopology);
    const having = (role: 'activePartitions' | 'standbyPartitions') =>
      endpoints
        .filter((member) =>
          member[role].some(({ topic, partitions }) => inputs.includes(topic) && partitions.includes(partition)),
        )
        .map(({ userEndpoint: { host, port } }) => ({ host, port }));
    const isLocal = target.some((task) => keyOf(task) === key);
    return { partition, isLocal, active: having('activePartitions')[0], standbys: having('standbyPartitions') };
  }

  async #untilReadable(partition: number): Promise<void> {
    const { context, config } = this.#member.dependencies;
    const deadlineMs = context.clock.monotonicMs() + (this.#options.timeoutMs ?? DEFAULT_TIMEOUT_MS);
    while (this.#storeOf(partition) === undefined) {
      this.#checkOpen();
      const owner = this.#ownerOf(partition);
      const willBeNamed = owner.active === undefined && config.applicationServer !== undefined;
      if (!owner.isLocal && !willBeNamed) throw new NotOwnerError(this.#plan.name, owner);
      if (context.clock.monotonicMs() >= deadlineMs) throw this.#notReady();
      await sleep(context.clock, POLL_MS);
    }
  }

  #storeOf(partition: number): CachedStore | undefined {
    const { globals, loop } = this.#member;
    const { name } = this.#plan;
    if (this.#subtopology === undefined) return globals.store(name)?.bytes;
    const id = { subtopology: this.#subtopology.id, partition };
    const active = loop.tasks.get(keyOf({ ...id, role: 'active' }));
    const task = active ?? loop.tasks.get(keyOf({ ...id, role: 'standby' }));
    const isReadable = task?.run !== undefined || this.#options.allowStale === true;
    return isReadable ? task?.state?.stores.get(name)?.bytes : undefined;
  }

  #createReader(partition: number): Reader {
    return storeReader(this.#plan, this.#committed(partition)) as Reader;
  }

  /**
   * Returns a partition's committed state. Each read looks the store up again, because the task may move during a long
   * scan.
   */
  #committed(partition: number): ByteStore {
    const current = (): CachedStore => {
      const store = this.#member.isClosing ? undefined : this.#storeOf(partition);
      if (store === undefined) throw this.#notReady();
      return store;
    };
    return {
      get: (key) => current().getCommitted(key),
      range: (from, to, reverse, limit) => current().rangeCommitted(from, to, reverse, limit),
      put: () => {
        throw new StateError('a query cannot change a store');
      },
    };
  }

  #notReady(): KafkaError {
    const text = `the store ${this.#plan.name} is being restored or moved: try again later`;
    return new KafkaError('STORE_NOT_READY', text, { retriable: true });
  }
}
