/** Runs an interactive query: finds the task that owns a key, and reads its committed state. */
import { KafkaError, StateError, sleep, TimeSlice } from '@skarab/base';
import { partitionForKey } from '@skarab/records';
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
import { serializePartitionKey } from '../core/state/windowed-entries.ts';
import type { StorePlan, Subtopology } from '../core/topology/plan.ts';
import type { Member } from './member.ts';
import { type KeyOwner, NotOwnerError, type QueryOptions } from './query-types.ts';

type Reader = KeyValueReader<unknown, unknown> & VersionedReader<unknown, unknown> & WindowReader<unknown, unknown>;

const DEFAULT_TIMEOUT_MS = 10_000;
const POLL_MS = 20;
const GLOBAL = -1;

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
    this.#member = member;
    this.#plan = plan;
    this.#subtopology = subtopologies.find(({ stores }) => stores.includes(plan));
    this.#options = options;
  }

  async ownerOf(key: unknown): Promise<KeyOwner> {
    const isInner = typeof key !== 'object' || key === null || !('key' in key && 'start' in key);
    return this.#ownerOf(await this.#partitionOf(key, isInner));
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
    const { context, group } = this.#member.dependencies;
    await this.#prepare();
    const own = group.member.target.filter(
      ({ subtopology, role }) =>
        subtopology === this.#subtopology?.id && (role === 'active' || this.#options.allowStale),
    );
    const partitions =
      this.#subtopology === undefined ? [GLOBAL] : own.map(({ partition }) => partition).sort((a, b) => a - b);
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
    const partition = await this.#partitionOf(key, isInner);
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

  async #partitionOf(key: unknown, isInner: boolean): Promise<number> {
    await this.#prepare();
    const bytes = serializePartitionKey(this.#plan, this.#subtopology, key, isInner);
    return this.#subtopology === undefined ? GLOBAL : partitionForKey(bytes, await this.#taskCount());
  }

  async #taskCount(): Promise<number> {
    const { cluster } = this.#member.dependencies.inputs.reader.context;
    const { timeoutMs = DEFAULT_TIMEOUT_MS } = this.#options;
    const inputs = this.#inputs();
    for (const topic of inputs)
      if (cluster.metadata.partitionCountOf(topic) === 0) await cluster.leaderOf(topic, 0, timeoutMs);
    return Math.max(...inputs.map((topic) => cluster.metadata.partitionCountOf(topic)));
  }

  #inputs(): string[] {
    const { sourceTopics, repartitionSources } = this.#subtopology!;
    return [...sourceTopics, ...repartitionSources.map(({ name }) => name)];
  }

  #ownerOf(partition: number): KeyOwner {
    if (this.#subtopology === undefined) return { partition, isLocal: true, active: undefined, standbys: [] };
    const { target, endpoints } = this.#member.dependencies.group.member;
    const key = keyOf({ subtopology: this.#subtopology.id, partition, role: 'active' });
    const inputs = this.#inputs();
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

  /**
   * Returns a reader of a partition's committed state. Each read looks the store up again, because the task may move
   * during a long scan.
   */
  #createReader(partition: number): Reader {
    const current = (): CachedStore => {
      const store = this.#member.isClosing ? undefined : this.#storeOf(partition);
      if (store === undefined) throw this.#notReady();
      return store;
    };
    const committed: ByteStore = {
      get: (key) => current().getCommitted(key),
      range: (from, to, reverse, limit) => current().rangeCommitted(from, to, reverse, limit),
      put: () => {
        throw new StateError('a query cannot change a store');
      },
    };
    return storeReader(this.#plan, committed) as Reader;
  }

  #notReady(): KafkaError {
    const text = `the store ${this.#plan.name} is being restored or moved: try again later`;
    return new KafkaError('STORE_NOT_READY', text, { retriable: true });
  }
}
