/**
 * The whole operator on a manual clock, between an API server in memory and a model of Kafka. By default, it is killed
 * after each of its writes.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { seededRandom } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { kafkaController } from '../../src/controllers/kafka/kafka-controller.ts';
import { KAFKA, POOL } from '../../src/core/cluster/resources.ts';
import type { Installation } from '../../src/core/installation.ts';
import { EVENT, KUBERNETES_NODE, POD, type Pod } from '../../src/core/kinds.ts';
import type { Condition, Kind, KubeObject } from '../../src/core/objects.ts';
import { Operator, type OperatorOptions, POD_LABELS } from '../../src/operator.ts';
import { MemoryApi } from '../../src/testing/index.ts';
import { KafkaModel } from './kafka-model.ts';
import { Kubelets } from './kubelets.ts';

const NAMESPACE = 'ns';
export const INSTALLATION: Installation = {
  version: '1.0.0',
  image: 'skarab:1',
  imagePullSecrets: [],
  namespace: NAMESPACE,
  podLabels: POD_LABELS,
  dnsDomain: 'cluster.local',
  leavesUser: false,
};
export const PLAIN = { name: 'plain', port: 9092, type: 'internal', tls: false };
export const DUAL = ['broker', 'controller'];
const MAX_SECONDS = 400;

export class World {
  readonly clock = new ManualClock(Date.UTC(2030, 0, 1));
  readonly api = new MemoryApi(this.clock);
  readonly kafka = new KafkaModel();
  readonly kubelets = new Kubelets(this.api, this.kafka);
  killsOperator: boolean;
  kills = 0;
  /** Called after each second, and after each kill. */
  onChange: () => void = () => {};
  readonly #random = seededRandom(1);
  #operator: Operator | undefined;
  #isOff = false;

  /** When the test ends, it checks that no data or availability was lost. */
  constructor(t: TestContext, { killsOperator = true } = {}) {
    this.killsOperator = killsOperator;
    this.api.onRequest = (verb, kind) =>
      /create|update|patch|delete/.test(verb) && kind !== EVENT && this.#afterWrite();
    this.kafka.onAction = () => this.#afterWrite();
    for (const id of [0, 1, 2]) {
      const status = {
        addresses: [
          { type: 'InternalIP', address: `192.168.0.${id}` },
          { type: 'Hostname', address: `machine-${id}` },
        ],
      };
      this.api.put({ ...KUBERNETES_NODE, metadata: { name: `machine-${id}`, labels: { zone: `zone-${id}` } }, status });
    }
    t.after(async () => {
      await this.#operator?.close();
      assert.deepEqual(this.kafka.harms, []);
    });
  }

  /**
   * Returns a world with a ready cluster `c`, whose pool `a` has three nodes with both roles, and which has a topic.
   */
  static async withCluster(
    t: TestContext,
    spec: object = {},
    pool: object = {},
    options = { killsOperator: true },
  ): Promise<World> {
    const world = new World(t, { killsOperator: false });
    world.applyKafka(spec);
    world.applyPool('a', pool);
    await world.untilReady();
    world.kafka.createTopic('orders', 6, 3, 2);
    world.killsOperator = options.killsOperator;
    return world;
  }

  /** Merges fields into an object of the namespace, or creates it. */
  put({ apiVersion, kind }: Kind, name: string, fields: object, metadata: object = {}): void {
    this.api.put({ apiVersion, kind, metadata: { namespace: NAMESPACE, name, ...metadata }, ...fields });
  }

  find<Type extends KubeObject>(kind: Kind<Type>, name: string): Type | undefined {
    return this.api.find(kind, NAMESPACE, name);
  }

  applyKafka(spec: object = {}, metadata: object = {}): void {
    if (this.find(KAFKA, 'c') === undefined)
      this.put(KAFKA, 'c', { spec: { kafka: { listeners: [PLAIN] } } }, metadata);
    this.put(KAFKA, 'c', { spec }, metadata);
  }

  applyPool(name: string, spec: object = {}, annotations: object = {}): void {
    const first = { replicas: 3, roles: DUAL, storage: { type: 'persistent-claim', size: '1Gi' } };
    this.put(
      POOL,
      name,
      { spec: { ...(this.find(POOL, name) ? {} : first), ...spec } },
      { labels: { 'strimzi.io/cluster': 'c' }, annotations },
    );
  }

  annotate(kind: Kind, name: string, annotation: string, value: string | null = 'true'): void {
    this.put(kind, name, {}, { annotations: { [annotation]: value } });
  }

  get conditions(): readonly Condition[] {
    return this.find(KAFKA, 'c')?.status?.conditions ?? [];
  }

  /** The condition Reconciling, or else the first condition, as `TYPE REASON: MESSAGE`. */
  get state(): string {
    const {
      type = 'none',
      reason,
      message,
    } = this.conditions.find(({ type }) => type === 'Reconciling') ?? this.conditions[0] ?? {};
    return reason === undefined ? type : `${type} ${reason}: ${message}`;
  }

  get pods(): Pod[] {
    return this.api.all(POD).sort((a, b) => a.metadata.name.localeCompare(b.metadata.name));
  }

  get uids(): (string | undefined)[] {
    return this.pods.map(({ metadata }) => metadata.uid);
  }

  options(): OperatorOptions {
    const connections = { to: async () => undefined, nodes: () => this.kafka, forget() {}, async close() {} };
    const { api, clock } = this;
    return {
      api,
      clock,
      random: this.#random,
      installation: INSTALLATION,
      namespaces: [],
      keyType: 'ec',
      controllers: [kafkaController],
      connect: () => connections,
    };
  }

  /** The operator's metrics, as `NAME{LABEL=VALUE,…} VALUE`. */
  get metrics(): string[] {
    return [...this.#operator!.metrics.families()].flatMap(({ name, collectors }) =>
      collectors
        .flatMap((collect) => [...collect()])
        .map(([labels, value]) => `${name}{${Object.entries(labels).map((pair) => pair.join('='))}} ${value}`),
    );
  }

  /** Stops or starts the operator. */
  async switchOperator(isOn: boolean): Promise<void> {
    this.#isOff = !isOn;
    await this.#operator?.close();
    this.#operator = undefined;
  }

  async run(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      await this.#work();
      this.clock.advance(1000);
      this.kubelets.advance(this.clock.monotonicMs());
      this.onChange();
    }
    await this.#work();
  }

  /** Lets much time pass while the operator is off, because it would look at the cluster every few seconds. */
  async skip(days: number): Promise<void> {
    await this.switchOperator(false);
    this.clock.advance(days * 86_400_000);
    await this.switchOperator(true);
  }

  async until(isDone: () => boolean): Promise<void> {
    for (let second = 0; second === 0 || !isDone(); second++) {
      assert.ok(second < MAX_SECONDS, `it is still ${this.state}`);
      await this.run(1);
    }
  }

  untilReady(): Promise<void> {
    return this.until(() => {
      const { metadata, status } = this.find(KAFKA, 'c')!;
      return this.state === 'Ready' && status?.observedGeneration === metadata.generation;
    });
  }

  untilState(pattern: RegExp): Promise<void> {
    return this.until(() => pattern.test(this.state));
  }

  #afterWrite(): void {
    if (!this.killsOperator) return;
    void this.#operator?.close();
    this.#operator = undefined;
    this.kills++;
  }

  /** Lets the operator work until it waits, and starts it again after each kill. */
  async #work(): Promise<void> {
    for (
      let count = 0, requests = -1;
      requests !== this.api.requests.length || (this.#operator === undefined && !this.#isOff);
      count++
    ) {
      assert.ok(count < 1000, `the operator never waits: ${this.api.writes.slice(-3)}`);
      requests = this.api.requests.length;
      if (this.#operator === undefined && !this.#isOff) {
        this.onChange();
        this.#operator = await Operator.start(this.options());
      }
      await nextTurn();
      this.clock.runSoon();
      await nextTurn();
      this.kubelets.protectVolumes();
    }
  }
}
