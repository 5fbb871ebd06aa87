/** An operator with all controllers but that of Kafka, an API server in memory, and brokers in the test's process. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { systemClock, systemRandom } from '@skarab/base';
import { type Admin, Kafka } from '@skarab/client';
import type { HttpClient } from '@skarab/http-client';
import type { Rebalancer } from '@skarab/rebalancer/engine';
import { until } from '../../../../tests/harness/eventually.ts';
import { CONTROLLERS } from '../src/controllers/controllers.ts';
import type { Signer } from '../src/core/cluster/certificate-authority.ts';
import { KAFKA } from '../src/core/cluster/resources.ts';
import type { Kind, KubeObject, Resource } from '../src/core/objects.ts';
import type { ClusterConnections } from '../src/host/cluster-connection.ts';
import { Pki } from '../src/host/pki.ts';
import { Operator, POD_LABELS } from '../src/operator.ts';
import { MemoryApi } from '../src/testing/index.ts';

export const NAMESPACE = 'ns';
export const INSTALLATION = {
  version: '1',
  image: 'skarab:1',
  imagePullSecrets: [],
  namespace: 'operator',
  podLabels: POD_LABELS,
  dnsDomain: 'cluster.local',
  leavesUser: false,
};

/** A broker shows a change a moment after the controller has accepted it. */
export async function becomes<Value>(read: () => Promise<Value>, expected: Value): Promise<void> {
  let last: unknown;
  await until(
    async () => {
      last = await read().catch(String);
      return isDeepStrictEqual(last, expected);
    },
    { what: () => `${JSON.stringify(last)} equals ${JSON.stringify(expected)}` },
  );
}

export const newSigner = (): Promise<Signer> =>
  new Pki(systemClock, systemRandom, 'ec').newSigner({ commonName: 'clients-ca', organization: 'test' }, 1e11);

export class Tenants {
  readonly api = new MemoryApi(systemClock);
  readonly kafka: Kafka;
  readonly admin: Admin;
  /** The Admin clients of the clusters other than `c`, by name. */
  readonly others = new Map<string, Admin>();
  signer: Signer | undefined;
  request: HttpClient['request'] = () => Promise.reject(new Error('no worker runs'));
  #operator: Operator | undefined;
  #passes = new Map<string, number>();

  /** The Kafka resource is named `c`. */
  constructor(t: TestContext, bootstrapServers: string, spec: object = {}) {
    this.kafka = new Kafka({ bootstrapServers });
    this.admin = this.kafka.admin();
    this.put(KAFKA, 'c', { kafka: { listeners: [] }, ...spec });
    t.after(() => Promise.all([this.stop(), this.admin.close()]));
  }

  async start(): Promise<this> {
    const controllers = CONTROLLERS.map((one): typeof one => ({
      ...one,
      reconcile: (resource, context) =>
        (one.kind === KAFKA ? Promise.resolve({}) : one.reconcile(resource, context)).finally(() =>
          this.#passes.set(`${resource.kind}/${resource.metadata.name}/${resource.metadata.annotations?.['poke']}`, 1),
        ),
      ...(one.kind === KAFKA && { maintain: async () => {} }),
    }));
    const options = { api: this.api, installation: INSTALLATION, namespaces: [], keyType: 'ec', controllers } as const;
    this.#operator = await Operator.start({
      ...options,
      connect: () => this.#connections(),
      request: (...call) => this.request(...call),
    });
    return this;
  }

  async stop(): Promise<void> {
    await this.#operator?.close();
    this.#operator = undefined;
  }

  /** Creates a resource of the cluster `c`, or merges fields into it. */
  put({ apiVersion, kind }: Kind, name: string, spec?: object, metadata: object = {}): void {
    const labels = this.api.find({ apiVersion, kind, plural: '' }, NAMESPACE, name)
      ? {}
      : { 'strimzi.io/cluster': 'c' };
    this.api.put({ apiVersion, kind, metadata: { namespace: NAMESPACE, name, labels, ...metadata }, spec });
  }

  annotate(kind: Kind, name: string, annotations: Record<string, string | null>): void {
    this.put(kind, name, undefined, { annotations });
  }

  find<Type extends KubeObject>(kind: Kind<Type>, name: string): Type | undefined {
    return this.api.find(kind, NAMESPACE, name);
  }

  /** Waits until the first condition of the latest generation, as `TYPE REASON MESSAGE`, matches. */
  reaches<Type extends Resource>(kind: Kind<Type>, name: string, pattern = /^Ready/): Promise<Type> {
    const describe = () => `${name} matches ${pattern}: ${JSON.stringify(this.find(kind, name)?.status)}`;
    return until(
      () => {
        const resource = this.find(kind, name);
        const { type, reason, message } = resource?.status?.conditions?.[0] ?? {};
        const isCurrent = resource?.status?.observedGeneration === resource?.metadata.generation;
        return isCurrent && pattern.test(`${type} ${reason} ${message}`) ? resource : undefined;
      },
      { what: describe },
    );
  }

  /** Triggers a reconciliation, and waits for its end. */
  async reconcile(kind: Kind, name: string): Promise<void> {
    const poke = String(this.#passes.size);
    this.annotate(kind, name, { poke });
    await until(() => this.#passes.has(`${kind.kind}/${name}/${poke}`), `a reconciliation of ${name}`);
  }

  async remove(kind: Kind, name: string): Promise<void> {
    this.api.remove(this.find(kind, name)!);
    await until(() => this.find(kind, name) === undefined, {
      what: () => `the end of ${JSON.stringify(this.find(kind, name))}`,
    });
  }

  #connections(): ClusterConnections {
    const { kafka, admin } = this;
    let loading: Promise<Rebalancer> | undefined;
    const settings = { firstSampleMs: 0, checkIntervalMs: 50, minThrottle: 1 };
    const connection = {
      kafka,
      admin,
      ca: () => ({ current: this.signer!, old: [], certificateGeneration: 0, keyGeneration: 0 }),
      rebalancer: () =>
        (loading ??= import('@skarab/rebalancer/engine').then(({ Rebalancer }) => new Rebalancer({ kafka, settings }))),
    };
    return {
      to: async (_, name) => ({ ...connection, admin: this.others.get(name) ?? admin }),
      nodes: () => assert.fail(),
      forget: () => {},
      close: async () => (await loading)?.close(),
    };
  }
}
