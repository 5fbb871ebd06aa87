/**
 * Sets the replication throttles of an execution, and restores the original values afterwards.
 *
 * A forgotten throttle slows down every later recovery, and deleting all throttles would also delete those that an
 * administrator has set. So each original value is written to the state topic before it is changed, and any later
 * rebalancer can restore it.
 *
 * For example, a topic has `follower.replication.throttled.replicas=0:2`, and its partition 3 moves to broker 4. The
 * rebalancer stores `0:2`, and sets `0:2,3:4`. When the topic's moves are done, it sets `0:2` again. A configuration
 * that had no value is deleted.
 *
 * The rates are set as cluster-wide defaults. That takes one request for any number of brokers, and does not depend on
 * a broker that may have died. A per-broker value would override the default, so existing per-broker values are changed
 * too.
 */
import { KafkaError } from '@skarab/base';
import { alterConfigs, describeConfigs, resourceName } from '@skarab/client/admin';
import type { BrokerState } from '../core/cluster/snapshot.ts';
import type { ExecutionStep } from '../core/execution/execution.ts';
import {
  DISK_RATE,
  FOLLOWER_REPLICAS,
  LEADER_REPLICAS,
  REPLICATION_RATES,
  throttledReplicas,
  withEntries,
} from '../core/execution/throttle.ts';
import type { HostContext } from './context.ts';
import type { Lease } from './lease.ts';
import { readTopics } from './read-topics.ts';
import type { StateStore } from './state-store.ts';

interface Resource {
  readonly type: 'TOPIC' | 'BROKER';
  readonly name: string;
  readonly topicId?: string;
}

/** Configuration values by name. Null means that the configuration is not set on this resource. */
type Values = Readonly<Record<string, string | null>>;

interface Setting extends Resource {
  readonly values: Values;
}

const NAME = 'throttles';
const RATES = [...REPLICATION_RATES, DISK_RATE];
const CLUSTER: Resource = { type: 'BROKER', name: '' };

/**
 * Whether an earlier execution has left throttles that can be restored now. Throttles on dead brokers do not count.
 *
 * @throws KafkaError
 */
export async function hasThrottlesToRestore(context: HostContext, store: StateStore): Promise<boolean> {
  const originals = store.get<Setting[]>(NAME) ?? [];
  return (await onDeadBrokers(context, originals)).length < originals.length;
}

/**
 * Returns the entries for brokers that are dead. A per-broker configuration can only be changed through that broker.
 */
async function onDeadBrokers({ call }: HostContext, settings: readonly Setting[]): Promise<Setting[]> {
  const ofBrokers = settings.filter(({ type, name }) => type === 'BROKER' && name !== '');
  if (ofBrokers.length === 0) return [];
  const { brokers } = await call().describeCluster();
  return ofBrokers.filter(({ name }) => !brokers.some(({ brokerId }) => String(brokerId) === name));
}

const keyOf = (resource: Resource): string => `${resourceName(resource)} ${resource.topicId ?? ''}`;

export class Throttles {
  readonly #context: HostContext;
  readonly #lease: Lease;
  /**
   * The original throttle values of each resource. They are read only once, because a later read could return a value
   * that this execution has set.
   */
  readonly #originals = new Map<string, Setting>();
  /**
   * The resources whose throttles may differ from the originals. The value is the JSON of the values last set, or
   * undefined if they are unknown.
   */
  readonly #changed = new Map<string, string | undefined>();
  #saved: string;

  constructor(context: HostContext, lease: Lease) {
    this.#context = context;
    this.#lease = lease;
    for (const original of lease.store.get<Setting[]>(NAME) ?? []) {
      this.#originals.set(keyOf(original), original);
      this.#changed.set(keyOf(original), undefined);
    }
    this.#saved = JSON.stringify([...this.#originals.values()]);
  }

  /**
   * Throttles the moves of a step, and restores the topics whose moves have ended.
   * Code path: rebalance, step 5 — stores the original throttles, and then sets a rate that adapts to the brokers'
   * latency.
   *
   * @throws KafkaError
   */
  async apply(step: ExecutionStep, rate: number, brokers: readonly BrokerState[]): Promise<void> {
    if (step.copying.length === 0 && !step.hasDiskMoves && this.#changed.size === 0) return;
    const lists = throttledReplicas(step);
    const topics = [...lists].map(([name, { topicId }]): Resource => ({ type: 'TOPIC', name, topicId }));
    const responding = brokers.filter(({ disks }) => disks.length > 0);
    const nodes = responding.map(({ id }): Resource => ({ type: 'BROKER', name: String(id) }));
    await this.#readOriginals([CLUSTER, ...nodes, ...topics]);

    const wanted = [CLUSTER, ...nodes, ...topics].flatMap((resource): Setting[] => {
      const original = this.#originals.get(keyOf(resource))?.values ?? {};
      const { leaders = [], followers = [] } = lists.get(resource.name) ?? {};
      const wantedValue = (name: string): string =>
        resource.type === 'BROKER'
          ? String(rate)
          : withEntries(original[name]!, name === LEADER_REPLICAS ? leaders : followers);
      const names = Object.keys(original);
      return names.length === 0
        ? []
        : [{ ...resource, values: Object.fromEntries(names.map((name) => [name, wantedValue(name)])) }];
    });

    for (const key of wanted.map(keyOf)) if (!this.#changed.has(key)) this.#changed.set(key, undefined);
    await this.#save();
    const due = wanted.filter((setting) => this.#changed.get(keyOf(setting)) !== JSON.stringify(setting.values));
    const [failure] = await this.#alter(due, (setting) =>
      this.#changed.set(keyOf(setting), JSON.stringify(setting.values)),
    );
    if (failure !== undefined) throw failure[1];

    const keys = new Set(wanted.map(keyOf));
    await this.#restore(({ type }, key) => type === 'TOPIC' && !keys.has(key));
  }

  /**
   * Restores all original throttles. Resolves with a sentence for each resource that it could not restore; those stay
   * recorded in the state topic.
   *
   * @throws KafkaError
   */
  async restore(): Promise<string[]> {
    const failures = await this.#restore(() => true);
    return failures.map(
      ([{ type, name }, { message }]) =>
        `The throttles of ${type.toLowerCase()} ${name || 'defaults'} have not been restored yet: ${message.replace(/\.$/, '')}. The next rebalancer that can reach it restores them.`,
    );
  }

  async #restore(isDue: (original: Setting, key: string) => boolean): Promise<[Setting, KafkaError][]> {
    const due = [...this.#changed.keys()]
      .map((key) => this.#originals.get(key)!)
      .filter((one) => isDue(one, keyOf(one)));
    if (due.length === 0) return [];
    const names = due.filter(({ type }) => type === 'TOPIC').map(({ name }) => name);
    const existing = new Set(names.length === 0 ? [] : (await readTopics(this.#context, names)).map(({ id }) => id));
    const isGone = ({ topicId }: Setting): boolean => topicId !== undefined && !existing.has(topicId);
    for (const original of due) this.#changed.set(keyOf(original), undefined);
    for (const original of due.filter(isGone)) this.#changed.delete(keyOf(original));
    const dead = await onDeadBrokers(this.#context, due);
    const failures = await this.#alter(
      due.filter((original) => !isGone(original) && !dead.includes(original)),
      (original) => this.#changed.delete(keyOf(original)),
    );
    await this.#save();
    const isDead = new KafkaError('BROKER_NOT_AVAILABLE', 'it is dead');
    return [...failures, ...dead.map((original): [Setting, KafkaError] => [original, isDead])];
  }

  async #readOriginals(resources: readonly Resource[]): Promise<void> {
    const unknown = resources.filter((resource) => !this.#originals.has(keyOf(resource)));
    if (unknown.length === 0) return;

    const namesOf = ({ type }: Resource): string[] => (type === 'TOPIC' ? [LEADER_REPLICAS, FOLLOWER_REPLICAS] : RATES);
    const queries = unknown.map((resource) => ({
      type: resource.type,
      name: resource.name,
      configs: namesOf(resource),
    }));
    const outcomes = await describeConfigs(this.#context.call(await this.#lease.confirm()), queries);

    for (const resource of unknown) {
      const outcome = outcomes.get(resourceName(resource))!;
      if (outcome instanceof KafkaError) throw outcome;

      const source = resource.type === 'TOPIC' ? 'TOPIC' : resource.name === '' ? 'DEFAULT_BROKER' : 'BROKER';
      const own = outcome.configs.filter((entry) => entry.source === `DYNAMIC_${source}_CONFIG`);
      const entries = namesOf(resource).flatMap((name): [string, string | null][] => {
        const value = own.find((entry) => entry.name === name)?.value;
        // Do not change a configuration in two cases:
        // - The broker hides its value, so the value could not be restored.
        // - It is a per-broker configuration that is not set.
        return value === null || (value === undefined && source === 'BROKER') ? [] : [[name, value ?? null]];
      });
      this.#originals.set(keyOf(resource), { ...resource, values: Object.fromEntries(entries) });
    }
  }

  /** Sends the configuration changes, and resolves with those that have failed, each with its error. */
  async #alter(settings: readonly Setting[], onAltered: (setting: Setting) => void): Promise<[Setting, KafkaError][]> {
    if (settings.length === 0) return [];
    const changes = settings.map(({ type, name, values }) => ({
      type,
      name,
      set: Object.fromEntries(Object.entries(values).filter((entry): entry is [string, string] => entry[1] !== null)),
      delete: Object.keys(values).filter((config) => values[config] === null),
    }));
    const outcomes = await alterConfigs(this.#context.call(await this.#lease.confirm()), changes);
    const failures: [Setting, KafkaError][] = [];
    for (const setting of settings) {
      const outcome = outcomes.get(resourceName(setting));
      if (outcome instanceof KafkaError) failures.push([setting, outcome]);
      else onAltered(setting);
    }
    return failures;
  }

  async #save(): Promise<void> {
    const originals = [...this.#changed.keys()].map((key) => this.#originals.get(key)!);
    const json = JSON.stringify(originals);
    if (json === this.#saved) return;
    await this.#lease.put(NAME, originals);
    this.#saved = json;
  }
}
