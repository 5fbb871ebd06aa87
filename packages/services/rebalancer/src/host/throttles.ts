/**
 * Sets the replication throttles of an execution, and takes them back afterwards. `throttle-claims.ts` has the rules.
 *
 * A forgotten throttle slows down every later recovery. So each change is written to the state topic before it is made,
 * and any later rebalancer can take it back.
 *
 * For example, a topic has `follower.replication.throttled.replicas=0:2`, and its partition 3 moves to broker 4. The
 * rebalancer stores that `3:4` is its own, and appends it to the list. After the move, it subtracts that entry.
 *
 * The rates are set as cluster-wide defaults. That takes one request for any number of brokers, and does not depend on
 * a broker that may have died. A per-broker value overrides the default, so existing per-broker values are lowered too.
 */
import { KafkaError } from '@skarab/base';
import { resourceName } from '@skarab/client/admin';
import type { ClusterSnapshot } from '../core/cluster/snapshot.ts';
import type { ForeignRates } from '../core/execution/bandwidth.ts';
import { LISTS, RATES, throttledReplicas } from '../core/execution/throttle.ts';
import { observeRate, type RateClaim, reviseList, wantedRate, withWritten } from '../core/execution/throttle-claims.ts';
import type { Move } from '../core/proposal/proposal.ts';
import type { ConfigChange, ExecutionCluster, OwnConfigs, Resource } from './execution-cluster.ts';
import type { Lease, LeaseStore } from './lease.ts';
import type { Selection } from './read-cluster.ts';

interface Rate {
  /** The broker ID, or an empty string for the defaults. */
  readonly broker: string;
  readonly config: string;
  claim: RateClaim;
}

interface List {
  readonly topic: string;
  readonly topicId: string;
  readonly config: string;
  /** The entries that an execution has added. */
  own: readonly string[];
}

type TopicChange = ConfigChange & { readonly topicId: string };

interface Journal {
  readonly rates: readonly Rate[];
  readonly lists: readonly List[];
}

const NAME = 'throttle-claims';
const MAX_PASSES = 3;
const journalIn = (store: LeaseStore): Journal => store.get<Journal>(NAME) ?? { rates: [], lists: [] };

/**
 * Whether an earlier execution has left throttles that can be taken back now. Those on dead brokers do not count.
 *
 * @throws KafkaError
 */
export async function hasThrottlesToRestore(cluster: ExecutionCluster, store: LeaseStore): Promise<boolean> {
  const { rates, lists } = journalIn(store);
  if (rates.length === 0 || lists.length > 0) return lists.length > 0;
  const { brokers } = await cluster.read({ partitions: new Map(), brokers: new Set() });
  return rates.some(({ broker }) => broker === '' || brokers.some(({ id, isAlive }) => isAlive && `${id}` === broker));
}

export class Throttles {
  readonly #cluster: ExecutionCluster;
  readonly #lease: Lease;
  readonly #rates: Map<string, Rate>;
  readonly #lists: Map<string, List>;
  /** The rates that `readRates` has last seen, with their values. */
  #current = new Map<Rate, string | null>();
  /** The partitions that others are reassigning, as `TOPIC-PARTITION`. */
  #foreignMoves: ReadonlySet<string> = new Set();
  #saved: string | undefined;

  constructor(cluster: ExecutionCluster, lease: Lease) {
    const { rates, lists } = journalIn(lease.store);
    this.#cluster = cluster;
    this.#lease = lease;
    this.#rates = new Map(rates.map((rate) => [`${rate.broker} ${rate.config}`, rate]));
    this.#lists = new Map(lists.map((list) => [`${list.topicId} ${list.config}`, list]));
    this.#saved = JSON.stringify(this.#journal());
  }

  /** The brokers and topics that have throttles of this execution. Every snapshot for this class must include them. */
  get selection(): Selection {
    const { rates, lists } = this.#journal();
    return {
      partitions: new Map(lists.map(({ topic }) => [topic, []])),
      brokers: new Set(rates.flatMap(({ broker }) => (broker === '' ? [] : Number(broker)))),
    };
  }

  get isEmpty(): boolean {
    const { rates, lists } = this.#journal();
    return rates.length + lists.length === 0;
  }

  /**
   * Reads the rates of the responding brokers, and returns those that others have set. Call it before `apply`.
   *
   * @throws KafkaError
   */
  async readRates({ brokers }: ClusterSnapshot, foreignMoves: ReadonlySet<string>): Promise<ForeignRates> {
    const names = ['', ...brokers.filter(({ disks }) => disks.length > 0).map(({ id }) => String(id))];
    const described = await this.#describe('BROKER', names, RATES);
    this.#foreignMoves = foreignMoves;
    this.#current = new Map();

    for (const [broker, values] of described) {
      for (const config of RATES) {
        const known = this.#rates.get(`${broker} ${config}`)?.claim;
        // Old brokers hide the value. Leave it alone then, unless it is the execution's own.
        const value = values.get(config) === null ? known?.written.at(-1) : (values.get(config) ?? null);
        if (value === undefined) continue;
        const rate = { broker, config, claim: observeRate(known, value) };
        this.#rates.set(`${broker} ${config}`, rate);
        this.#current.set(rate, value);
      }
    }

    const claimOf = (side: string, id: number): RateClaim | undefined =>
      [id, '']
        .map((broker) => this.#rates.get(`${broker} ${side}.replication.throttled.rate`)?.claim)
        .find((claim) => typeof claim?.foreign === 'string');
    return {
      rateOf: (side, id) => Number(claimOf(side, id)?.foreign ?? Number.POSITIVE_INFINITY),
      isInUse: (side, id) => foreignMoves.size > 0 && claimOf(side, id)?.isOverruled === false,
    };
  }

  /**
   * Throttles the moves that are copying, and takes back the entries of those that have ended.
   * Code path: rebalance, step 5 — records which throttles are its own, and then sets a rate that adapts to the
   * brokers' latency.
   *
   * @throws KafkaError
   */
  async apply(snapshot: ClusterSnapshot, copying: readonly Move[], bytesPerSecond: number): Promise<void> {
    // A write to the state topic can take seconds, in which somebody may remove a throttle. So look again after one.
    for (let pass = 1; ; pass++) {
      const saved = this.#saved;
      await this.#reviseRates(bytesPerSecond);
      await this.#reviseLists(snapshot, copying);
      if (this.#saved === saved || pass === MAX_PASSES) return;
      await this.readRates(snapshot, this.#foreignMoves);
    }
  }

  /**
   * Takes back all throttles. Resolves with a sentence for each that has to stay for now; the state topic keeps those.
   *
   * @throws KafkaError
   */
  async restore(): Promise<string[]> {
    if (this.isEmpty) return this.#save().then(() => []);
    await this.#lease.confirm();
    const snapshot = await this.#cluster.read(this.selection);
    await this.readRates(snapshot, new Set((await this.#cluster.listReassignments()).keys()));

    // Also write a value that seems to be there already, because a broker may not know the execution's own value yet.
    const own = [...this.#current.keys()].filter(({ claim }) => claim.written.length > 0);
    await this.#writeRates(new Map(own.map((rate) => [rate, rate.claim.foreign])));
    for (const { broker, config } of own) this.#rates.delete(`${broker} ${config}`);
    await this.#reviseLists(snapshot, []);

    const { rates, lists } = this.#journal();
    const left = new Set([
      ...rates.map(({ broker }) => `Broker ${broker} keeps a throttle, because it is down.`),
      ...lists.map(({ topic }) => `The topic ${topic} keeps throttled replicas, because it is being reassigned.`),
    ]);
    return [...left].map((sentence) => `${sentence} Run skarab rebalance resume later to take that back.`);
  }

  async #reviseRates(bytesPerSecond: number): Promise<void> {
    const due = new Map<Rate, string | null>();
    for (const [rate, current] of this.#current) {
      const wanted = wantedRate(rate.claim, bytesPerSecond, rate.broker === '', this.#foreignMoves.size > 0);
      if (wanted === current) continue;
      rate.claim = withWritten(rate.claim, wanted);
      due.set(rate, wanted);
    }

    await this.#save();

    // The save can take seconds, and Kafka has no conditional write. So check that nothing has changed meanwhile.
    const latest = await this.#describe('BROKER', [...new Set(due.keys().map(({ broker }) => broker))], RATES);
    for (const rate of due.keys()) {
      const value = latest.get(rate.broker)!.get(rate.config);
      if (value !== null && (value ?? null) !== this.#current.get(rate)) throw changedMeanwhile();
    }
    await this.#writeRates(due);
  }

  #writeRates(values: ReadonlyMap<Rate, string | null>): Promise<void> {
    return this.#alter(
      [...values].map(([{ broker: name, config }, value]) =>
        value === null
          ? { type: 'BROKER', name, delete: [config] }
          : { type: 'BROKER', name, set: { [config]: value } },
      ),
    );
  }

  async #reviseLists({ topics }: ClusterSnapshot, copying: readonly Move[]): Promise<void> {
    const wanted = throttledReplicas(copying);
    const existing = new Set(topics.map(({ id }) => id));
    for (const [key, { topicId }] of this.#lists) if (!existing.has(topicId)) this.#lists.delete(key);
    for (const { topic, topicId } of copying)
      for (const config of LISTS)
        if (!this.#lists.has(`${topicId} ${config}`))
          this.#lists.set(`${topicId} ${config}`, { topic, topicId, config, own: [] });

    const names = new Set(this.#lists.values().map(({ topic }) => topic));
    const described = await this.#describe('TOPIC', [...names], LISTS);
    const additions: TopicChange[] = [];
    const removals: TopicChange[] = [];
    const remaining = new Map<List, readonly string[]>();

    for (const list of this.#lists.values()) {
      const { topic: name, topicId, config } = list;
      const values = described.get(name);
      if (values === undefined) continue;
      // A tool that has taken a partition over may need the same entries.
      const shared = list.own.filter((entry) => this.#foreignMoves.has(`${name}-${entry.split(':')[0]}`));
      const needed = wanted.get(`${topicId} ${config}`) ?? [];
      const current = values.get(config) ?? null;
      const { added, removed, isEmptied } = reviseList(current, without(list.own, shared), needed);

      if (added.length > 0) additions.push({ type: 'TOPIC', name, topicId, append: { [config]: added.join() } });
      if (removed.length > 0 && isEmptied) removals.push({ type: 'TOPIC', name, topicId, delete: [config] });
      else if (removed.length > 0)
        removals.push({ type: 'TOPIC', name, topicId, subtract: { [config]: removed.join() } });
      list.own = [...new Set([...list.own, ...added])];
      remaining.set(list, without(list.own, removed));
    }

    await this.#alterTopics(removals);
    await this.#save();
    await this.#alterTopics(additions);
    for (const [list, own] of remaining) {
      list.own = own;
      if (own.length === 0) this.#lists.delete(`${list.topicId} ${list.config}`);
    }
    await this.#save();
  }

  /** Returns the values of each resource, by its name. Topics that have just been deleted are left out. */
  async #describe(type: Resource['type'], names: readonly string[], configs: readonly string[]) {
    const described = new Map<string, OwnConfigs>();
    if (names.length === 0) return described;
    const outcomes = await this.#cluster.describeConfigs(
      names.map((name) => ({ type, name })),
      configs,
    );

    for (const name of names) {
      const outcome = outcomes.get(resourceName({ type, name }))!;
      if (!(outcome instanceof KafkaError)) described.set(name, outcome);
      else if (!isDeleted(outcome)) throw outcome;
    }
    return described;
  }

  /** Configurations are changed by name, so this leaves out topics that have been recreated since the snapshot. */
  async #alterTopics(changes: readonly TopicChange[]): Promise<void> {
    if (changes.length === 0) return;
    await this.#lease.confirm();
    const topics = await this.#cluster.readTopics([...new Set(changes.map(({ name }) => name))]);
    const ids = new Set(topics.map(({ id }) => id));
    await this.#alter(changes.filter(({ topicId }) => ids.has(topicId)));
  }

  /** Sends the changes. It merges those of one resource, because a request may name each resource only once. */
  async #alter(changes: readonly ConfigChange[]): Promise<void> {
    if (changes.length === 0) return;
    const merged = [...Map.groupBy(changes, resourceName).values()].map((those) => {
      const all = (field: 'set' | 'append' | 'subtract') => Object.assign({}, ...those.map((change) => change[field]));
      const deleted = those.flatMap((change) => change.delete ?? []);
      return { ...those[0]!, set: all('set'), append: all('append'), subtract: all('subtract'), delete: deleted };
    });
    for (const outcome of (await this.#cluster.alterConfigs(merged, await this.#lease.confirm())).values())
      if (outcome instanceof KafkaError && !isDeleted(outcome)) throw outcome;
  }

  #journal(): Journal {
    return {
      rates: [...this.#rates.values()].filter(({ claim }) => claim.written.length > 0),
      lists: [...this.#lists.values()].filter(({ own }) => own.length > 0),
    };
  }

  async #save(): Promise<void> {
    const journal = this.#journal();
    const json = JSON.stringify(journal);
    if (json === this.#saved) return;
    // A write that fails may still have been stored.
    this.#saved = undefined;
    await this.#lease.put(NAME, journal);
    this.#saved = json;
  }
}

const changedMeanwhile = (): KafkaError =>
  new KafkaError('THROTTLE_CHANGED', 'A throttle has just been changed by another tool', { retriable: true });
const isDeleted = ({ code }: KafkaError): boolean => code === 'UNKNOWN_TOPIC_OR_PARTITION';
const without = (entries: readonly string[], others: readonly string[]): string[] => [
  ...new Set(entries).difference(new Set(others)),
];
