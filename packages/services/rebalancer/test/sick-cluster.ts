/**
 * A simulated cluster for executions. It copies replicas under their throttles, loses requests and responses, and
 * records every request that breaks a rule. The rules are written down here again, without the rebalancer's code.
 */
import { KafkaError, type Random } from '@skarab/base';
import type { ClusterSnapshot, TopicState } from '../src/core/cluster/snapshot.ts';
import type { Move } from '../src/core/proposal/proposal.ts';
import type { ConfigChange, ExecutionCluster, Resource } from '../src/host/execution-cluster.ts';

const MIN_IN_SYNC = 2;
const SIDES = ['leader', 'follower'] as const;
export const RATES = SIDES.map((side) => `${side}.replication.throttled.rate`);
export const LISTS = SIDES.map((side) => `${side}.replication.throttled.replicas`);

export interface Partition {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  replicas: number[];
  isr: number[];
  leader: number;
  size: number;
  bytesIn: number;
  /** The bytes that were produced so far. Retention keeps `size` constant. */
  produced: number;
  moving?: { adding: number[]; removing: number[]; missing: number; isForeign: boolean } | undefined;
  /** Whether somebody else has reassigned the partition. */
  isTouched?: boolean;
}

export const nameOf = ({ topic, partition }: Pick<Move, 'topic' | 'partition'>): string => `${topic}-${partition}`;
export const entriesOf = (list = ''): string[] => list.split(',').filter(Boolean);

export class SickCluster implements ExecutionCluster {
  readonly violations: string[] = [];
  readonly down = new Set<number>();
  partitions: Partition[] = [];
  /** The configurations, by `TYPE NAME CONFIG`. `foreign` has them as they would be without the rebalancer. */
  readonly configs = new Map<string, string>();
  readonly foreign = new Map<string, string>();
  readonly racks: string[];
  /** The bytes of other files, by broker ID. */
  readonly ballast = new Map<number, number>();
  diskBytes = 1e9;
  lossRate = 0;
  /** The share of a leader's throttle that its network really carries. */
  efficiency = 1;
  /** Whether brokers that are down are not listed, as in Kafka 3. */
  hidesDead = false;
  mayStart = true;
  nowMs = 0;
  readonly #random: Random;

  constructor(random: Random, racks: string[]) {
    this.#random = random;
    this.racks = racks;
  }

  /** Lets one second pass. */
  tick(): void {
    this.nowMs += 1000;
    for (const state of this.partitions) {
      const live = state.replicas.filter((id) => !this.down.has(id) && !state.moving?.adding.includes(id));
      if (live.length > 0) state.isr = live;
      if (!live.includes(state.leader)) state.leader = live[0] ?? -1;
      if (state.leader >= 0) state.produced += state.bytesIn;
    }

    const copying = this.partitions.filter(
      ({ moving, leader }) => moving !== undefined && leader >= 0 && !moving.adding.some((id) => this.down.has(id)),
    );
    const speeds = copying.map(({ leader, moving }) => {
      const sent = copying.filter((other) => other.leader === leader);
      const toOthers = sent.reduce((sum, other) => sum + other.bytesIn * (other.isr.length - 1), 0);
      const received = moving!.adding.map(
        (id) => this.rateOf(RATES[1]!, id) / copying.filter((other) => other.moving!.adding.includes(id)).length,
      );
      return Math.min(
        (this.rateOf(RATES[0]!, leader) * this.efficiency - toOthers) / sent.length / moving!.adding.length,
        ...received,
      );
    });

    for (const [index, state] of copying.entries()) {
      state.moving!.missing += state.bytesIn - Math.max(0, Math.min(speeds[index]!, 2e6));
      if (state.moving!.missing <= 0) this.#complete(state);
    }
  }

  rateOf(config: string, id: number): number {
    return Number(this.configs.get(`BROKER ${id} ${config}`) ?? this.configs.get(`BROKER  ${config}`) ?? Infinity);
  }

  /** Changes a configuration on behalf of another person. */
  setForeign(key: string, value: string | undefined): void {
    for (const configs of [this.configs, this.foreign])
      if (value === undefined) configs.delete(key);
      else configs.set(key, value);
  }

  /** Starts, replaces or, with null, cancels a reassignment, as Kafka's controller does. */
  assign(state: Partition, target: readonly number[] | null, isForeign: boolean): void {
    const old = state.replicas.filter((id) => !state.moving?.adding.includes(id));
    state.isTouched ||= isForeign;
    state.moving = undefined;
    state.replicas = old;
    if (target === null) return;
    const [adding, removing] = [target.filter((id) => !old.includes(id)), old.filter((id) => !target.includes(id))];
    state.replicas = [...target, ...removing.toSorted()];
    state.moving = { adding, removing, missing: state.size, isForeign };
    if (adding.length === 0) this.#complete(state);
  }

  snapshot(): ClusterSnapshot {
    const brokers = this.racks.map((rack, id) => {
      const isAlive = !this.down.has(id);
      const isListed = isAlive || !this.hidesDead;
      const disk = { path: '/d', isOnline: true, isCordoned: false, totalBytes: this.diskBytes };
      return {
        id,
        host: isListed ? `host${id}` : '',
        rack: isListed ? rack : null,
        isAlive,
        disks: isAlive ? [{ ...disk, usedBytes: this.#usedOn(id) }] : [],
        counters: { uptimeMs: this.nowMs, busyMs: 0, produceRequests: 0, produceMs: 0 },
      };
    });
    return { brokers, topics: this.#topics(), observedMs: 0, readMs: this.nowMs };
  }

  read = () => this.#request(() => this.snapshot());
  readTopics = () => this.#request(() => this.#topics());
  alterLogDirs = () => Promise.reject(new Error('Each broker has one disk'));

  listReassignments = () =>
    this.#request(
      () =>
        new Map(
          this.partitions
            .filter(({ moving }) => moving !== undefined)
            .map((state) => [nameOf(state), state.replicas.filter((id) => !state.moving!.removing.includes(id))]),
        ),
    );

  describeConfigs = (resources: readonly Resource[], configs: readonly string[]) =>
    this.#forResources(resources, (prefix) => {
      const own = configs.filter((config) => this.configs.has(`${prefix} ${config}`));
      return new Map(own.map((config) => [config, this.configs.get(`${prefix} ${config}`)!]));
    });

  alterConfigs = (changes: readonly ConfigChange[]) =>
    this.#forResources(changes, (prefix, { set = {}, append = {}, subtract = {}, delete: deleted = [] }) => {
      const listOf = (config: string) => entriesOf(this.configs.get(`${prefix} ${config}`));
      for (const config of deleted) this.#write(`${prefix} ${config}`, undefined);
      for (const [config, value] of Object.entries(set)) this.#write(`${prefix} ${config}`, String(value));
      for (const [config, value] of Object.entries(append))
        this.#write(`${prefix} ${config}`, [...new Set([...listOf(config), ...entriesOf(value)])].join());
      for (const [config, value] of Object.entries(subtract))
        this.#write(`${prefix} ${config}`, [...new Set(listOf(config)).difference(new Set(entriesOf(value)))].join());
      return true as const;
    });

  reassign: ExecutionCluster['reassign'] = (targets) =>
    this.#forPartitions(targets, (state, { replicas: target }) => {
      if (target === null && state.moving === undefined) return new KafkaError('NO_REASSIGNMENT_IN_PROGRESS', 'none');
      this.#expect(!state.moving?.isForeign, `the reassignment of ${nameOf(state)} by another tool was changed`);
      if (target?.some((id) => !state.replicas.includes(id))) this.#checkStart(state, target);
      this.assign(state, target, false);
      return true;
    });

  elect = (moves: readonly Move[]) =>
    this.#forPartitions(moves, (state) => {
      if (state.isr.includes(state.replicas[0]!) && state.leader >= 0) state.leader = state.replicas[0]!;
      return true;
    });

  #checkStart(state: Partition, target: readonly number[]): void {
    const expect = (isTrue: boolean, rule: string) =>
      this.#expect(isTrue, `${nameOf(state)} moved from ${state.replicas} to ${target} ${rule}`);
    const rackCount = (ids: readonly number[]): number => new Set(ids.map((id) => this.racks[id])).size;
    const added = target.filter((id) => !state.replicas.includes(id));
    const inSync = target.filter((id) => state.isr.includes(id)).length + added.length;

    expect(this.mayStart, 'after a stop');
    expect(rackCount(target) >= rackCount(state.replicas), 'into fewer racks');
    expect(inSync >= Math.min(MIN_IN_SYNC, state.isr.length), 'below its minimum in sync');
    for (const id of added) {
      expect(this.#usedOn(id) + state.size <= 0.8 * this.diskBytes, 'onto a full disk');
      const isListed = entriesOf(this.configs.get(`TOPIC ${state.topic} ${LISTS[1]}`)).includes(
        `${state.partition}:${id}`,
      );
      expect(isListed && this.rateOf(RATES[1]!, id) < Infinity, 'without a throttle');
    }
  }

  #write(key: string, value: string | undefined): void {
    const foreign = this.foreign.get(key);
    if (foreign !== undefined) {
      const isKept = key.startsWith('TOPIC')
        ? entriesOf(foreign).every((entry) => entriesOf(value).includes(entry))
        : Number(value) <= Number(foreign);
      this.#expect(isKept, `${key}=${foreign} of another person was changed to ${value}`);
    }
    if (value === undefined) this.configs.delete(key);
    else this.configs.set(key, value);
  }

  #complete(state: Partition): void {
    const { adding, removing } = state.moving!;
    state.replicas = state.replicas.filter((id) => !removing.includes(id));
    state.isr = state.replicas.filter((id) => state.isr.includes(id) || adding.includes(id));
    if (removing.includes(state.leader)) state.leader = state.isr[0] ?? -1;
    state.moving = undefined;
  }

  #sizeOn({ size, moving }: Partition, id: number): number {
    return moving?.adding.includes(id) ? Math.max(0, Math.round(size - moving.missing)) : size;
  }

  #usedOn(id: number): number {
    const held = this.partitions.filter(({ replicas }) => replicas.includes(id));
    return held.reduce((sum, state) => sum + this.#sizeOn(state, id), this.ballast.get(id) ?? 0);
  }

  #topics(): TopicState[] {
    return [...Map.groupBy(this.partitions, ({ topicId }) => topicId)].map(([id, states]) => ({
      id,
      name: states[0]!.topic,
      minInSyncReplicas: MIN_IN_SYNC,
      partitions: states.map((state) => {
        const { partition, leader, replicas, isr, moving, produced } = state;
        const counters = { bytesIn: produced, bytesOut: 0, appends: 0, records: 0 };
        const logs = replicas
          .filter((broker) => !this.down.has(broker))
          .map((broker) => {
            const log = { broker, disk: 0, size: this.#sizeOn(state, broker), isFuture: false };
            return broker === leader ? { ...log, counters } : log;
          });
        const offline = replicas.filter((broker) => this.down.has(broker));
        return { partition, leader, replicas, isr, offline, reassignment: moving, logs };
      }),
    }));
  }

  #forResources<Item extends { type: string; name: string }, Result>(
    items: readonly Item[],
    serve: (prefix: string, item: Item) => Result,
  ) {
    return this.#request(() => {
      const outcomeOf = (item: Item): Result | KafkaError => {
        const { type, name } = item;
        if (type === 'TOPIC' && !this.partitions.some(({ topic }) => topic === name)) return unknownTopic();
        return type === 'BROKER' && name !== '' && this.down.has(Number(name))
          ? lost()
          : serve(`${type} ${name}`, item);
      };
      return new Map(items.map((item) => [`${item.type} ${item.name}`, outcomeOf(item)]));
    });
  }

  #forPartitions<Item extends { topic: string; partition: number }>(
    items: readonly Item[],
    serve: (state: Partition, item: Item) => true | KafkaError,
  ) {
    const outcomeOf = (item: Item): true | KafkaError => {
      const state = this.partitions.find((other) => nameOf(other) === nameOf(item));
      return state === undefined ? unknownTopic() : serve(state, item);
    };
    return this.#request(() => new Map(items.map((item) => [nameOf(item), outcomeOf(item)])));
  }

  async #request<Result>(serve: () => Result): Promise<Result> {
    if (this.#random.next() < this.lossRate / 2) throw lost();
    const result = serve();
    if (this.#random.next() < this.lossRate) throw lost();
    return result;
  }

  #expect(isTrue: boolean, violation: string): void {
    if (!isTrue) this.violations.push(`${this.nowMs / 1000} s: ${violation}`);
  }
}

export const lost = (): KafkaError => new KafkaError('DISCONNECTED', 'lost', { retriable: true });
const unknownTopic = (): KafkaError => new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', 'unknown', { retriable: true });
