/**
 * Acts as all the others who change a cluster: authors of its resources, GitOps tools, backup tools, and people with
 * kubectl. It also checks the invariants that must hold whatever they do.
 */
import assert from 'node:assert/strict';
import { getOrInsert, type Random, seededRandom } from '@skarab/base';
import { BrokerConfig } from '@skarab/config';
import { KAFKA } from '../../src/core/cluster/resources.ts';
import * as kinds from '../../src/core/kinds.ts';
import { canonicalJson, type DataObject, type Kind, type Manifest } from '../../src/core/objects.ts';
import { secretData, secretText } from '../../src/core/secrets.ts';
import type { Process } from './kafka-model.ts';
import { PLAIN, type World } from './world.ts';

const variableOf = (ms: number): string => `$\{strimzienv:MS_${ms}}`;
const RETENTIONS: readonly object[] = [
  {},
  { 'log.retention.ms': 31_536_000_000 },
  { 'log.retention.hours': 8760 },
  { 'log.retention.hours': 1, 'log.cleanup.policy': 'compact' },
  { 'log.retention.minutes': 100_000, 'log.retention.hours': 2 },
  { 'log.retention.ms': -1, 'log.retention.hours': 3 },
  { 'log.retention.ms': variableOf(2_592_000_000) },
  { 'log.retention.ms': variableOf(60_000), 'log.cleanup.policy': 'compact' },
  { 'log.retention.ms': variableOf(86_400_000), 'log.roll.ms': 60_000 },
];
const NO_RETENTION = Object.fromEntries(RETENTIONS.flatMap(Object.keys).map((name) => [name, null]));
const REPAIRED: readonly Kind[] = [
  kinds.SERVICE,
  kinds.NETWORK_POLICY,
  kinds.DISRUPTION_BUDGET,
  kinds.SERVICE_ACCOUNT,
  kinds.CONFIG_MAP,
  kinds.SECRET,
];
const NODE = {
  'process.roles': 'broker',
  'node.id': '1',
  'controller.listener.names': 'C',
  'controller.quorum.voters': '0@a:1',
};

/**
 * Returns the cleanup policy that the broker's own parser makes of a configuration, and the retention if that has an
 * effect under this policy.
 */
function deletionPolicyOf(config: object): string {
  const own = Object.entries(config).filter(([name]) => name in NO_RETENTION);
  const values = own.map(([name, value]) => [name, String(value).replace(/^\$.*_(\d+).$/, '$1')] as const);
  const parsed = BrokerConfig.fromProperties(new Map([...Object.entries(NODE), ...values]));
  const policy = String(parsed.get('log.cleanup.policy'));
  return policy.includes('delete') ? `${parsed.logRetentionTimeMs} ${policy}` : policy;
}

export class Intruder {
  /** What it has done so far, for the message of a failure. */
  readonly history: string[] = [];
  readonly #world: World;
  readonly #random: Random;
  readonly #backup: Manifest[];
  readonly #policies = new Map<string, string>();
  /** The deletion policies of the resource since the cluster was last settled. */
  #written = new Set([deletionPolicyOf({})]);
  #retention: object = {};

  /** The world must have a ready cluster, of which it takes a backup. */
  constructor(world: World, seed: number) {
    this.#world = world;
    this.#random = seededRandom(seed);
    this.#backup = this.#objects();
  }

  /** Makes one random change. */
  act(): void {
    const world = this.#world;
    const { api } = world;
    const object = this.#pick(this.#objects());
    const edit = (fields: object, metadata: object = {}) =>
      api.put({ ...object, ...fields, metadata: { ...object.metadata, ...metadata } });
    const isState = /-state$|-ca(-cert)?$/.test(object.metadata.name);
    const pod = this.#pick(world.pods);

    const actions: Record<string, () => unknown> = {
      retention: () => this.#changeRetention(),
      'retention again': () => this.#changeRetention(),
      image: () => world.applyKafka({ kafka: { image: `skarab:${this.#random.int(3)}` } }),
      scale: () => world.applyPool('b', { replicas: this.#random.int(2), roles: ['broker'] }),
      'unknown value': () =>
        world.applyKafka({ kafka: { listeners: [{ ...PLAIN, authentication: { type: 'oauth' } }] } }),
      'edit spec': () => 'spec' in object && edit({ spec: { selector: { edited: 'true' }, ingress: [{}] } }),
      'edit data': () => 'data' in object && !isState && edit({ data: secretData({ 'clients-ca.crt': 'edited' }) }),
      'strip annotations': () => edit({}, { annotations: null, ownerReferences: null }),
      // The CA is in two places, and survives the loss of either.
      delete: () => /-ca(-cert)?$/.test(object.metadata.name) || api.remove(object),
      'edit pod': () =>
        pod && world.put(kinds.POD, pod.metadata.name, {}, { labels: { 'strimzi.io/broker-role': 'false' } }),
      'erase pod': () => pod && world.annotate(kinds.POD, pod.metadata.name, 'strimzi.io/delete-pod-and-pvc'),
      restore: () => this.#restore(this.#pick(this.#backup)),
    };
    const name = this.#pick(Object.keys(actions));
    this.history.push(`${name} (${object.kind} ${object.metadata.name}, ${pod?.metadata.name})`);
    actions[name]!();
  }

  /** Checks the invariants that hold at every moment. The model of Kafka checks that no partition is lost. */
  check(): void {
    const { kafka, conditions } = this.#world;
    const context = this.history.join('\n');
    assert.deepEqual(kafka.harms, [], context);
    assert.doesNotMatch(
      conditions.map(({ message }) => message).join(),
      /\b[Dd]elete (it|the PVC|the Secret)/,
      context,
    );
    for (const process of kafka.processes.values()) {
      const policy = this.#policyOf(process);
      assert.ok(this.#written.has(policy), `node ${process.id} runs with ${policy}, which nobody wrote\n${context}`);
    }
    // The operator must reject the listener, and not start it without authentication.
    const resource = this.#world.find(KAFKA, 'c')!;
    if (
      resource.spec!.kafka.listeners[0]!.authentication &&
      resource.status?.observedGeneration === resource.metadata.generation
    )
      assert.match(this.#world.state, /^NotReady UnsupportedField/, context);
  }

  /** Withdraws what the operator rejects, and checks that the cluster then is as its resources say, and stays so. */
  async settle(): Promise<void> {
    const world = this.#world;
    world.applyKafka({ kafka: { listeners: [PLAIN] } });
    await world.until(() => world.state === 'Ready' || /LastCopy/.test(world.state));
    for (const pod of world.pods) world.annotate(kinds.POD, pod.metadata.name, 'strimzi.io/delete-pod-and-pvc', null);
    await world.run(2);
    await world.untilReady();

    const context = this.history.join('\n');
    this.#written = new Set([deletionPolicyOf(this.#retention)]);
    this.check();
    const specsOf = (objects: Manifest[]) =>
      objects
        .filter(({ kind }) => /Service$|Policy/.test(kind))
        .map((one) => canonicalJson(one['spec']))
        .sort();
    assert.deepEqual(specsOf(this.#objects()), specsOf(this.#backup), context);
    const ca = this.#backup.find(({ metadata }) => metadata.name === 'c-clients-ca-cert') as DataObject;
    for (const { metadata } of world.pods) {
      assert.equal(metadata.labels?.['strimzi.io/broker-role'], 'true', context);
      assert.equal(
        secretText(world.find(kinds.SECRET, metadata.name), 'clients-ca.crt'),
        secretText(ca, 'ca.crt'),
        context,
      );
    }

    const count = world.api.writes.length;
    await world.skip(0.01);
    await world.run(6);
    assert.deepEqual(world.api.writes.slice(count), [], context);
  }

  #changeRetention(): void {
    this.#retention = this.#pick(RETENTIONS);
    this.#written.add(deletionPolicyOf(this.#retention));
    this.#world.applyKafka({ kafka: { config: { ...NO_RETENTION, ...this.#retention } } });
  }

  #restore(object: Manifest): void {
    const { name, namespace = '', labels = {}, annotations = {} } = object.metadata;
    this.history.push(`of ${object.kind} ${name}`);
    this.#world.api.remove(object, true);
    this.#world.api.put({
      ...object,
      metadata: { name, namespace, labels, ...(this.#random.int(2) === 0 && { annotations }) },
    });
  }

  #policyOf({ config }: Process): string {
    const effective = {
      ...Object.fromEntries([...config].filter(([name]) => name in NO_RETENTION)),
      ...this.#world.kafka.config,
    };
    return getOrInsert(this.#policies, canonicalJson(effective), () => deletionPolicyOf(effective));
  }

  #objects(): Manifest[] {
    return REPAIRED.flatMap((kind) => this.#world.api.all(kind) as Manifest[]);
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.int(items.length)]!;
  }
}
