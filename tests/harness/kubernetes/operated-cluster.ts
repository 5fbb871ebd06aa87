/**
 * A cluster that the operator runs on a real Kubernetes, with the RBAC rules of its chart, and an mTLS client that
 * writes to it.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { systemClock, systemRandom } from '@skarab/base';
import { Pki, parseSigner } from '@skarab/operator/testing';
import { Helm } from './helm.ts';
import { Kubernetes } from './kubernetes.ts';

const CLIENT = '--bootstrap-server shop-kafka-bootstrap:9093 --command-config /tmp/client.properties';

const INTERVAL_MS = 50;
const WARM_UP = 10;

/** Runs in the background, because the end of an API server also ends `kubectl exec`. */
const START_LOAD = `
  rm -f /tmp/stop /tmp/stopped; : >/tmp/load
  (
    kafka-verifiable-producer.sh ${CLIENT} --topic orders --throughput ${1000 / INTERVAL_MS} --acks -1 --value-prefix $PREFIX >/tmp/load & producer=$!
    until [ -e /tmp/stop ]; do sleep 0.2; done
    kill $producer || true; wait; touch /tmp/stopped
  ) >/tmp/load-errors 2>&1 </dev/null &`;
const STOP_LOAD = 'touch /tmp/stop; until [ -e /tmp/stopped ]; do sleep 0.2; done; cat /tmp/load';

export const KAFKA_SPEC = {
  kafka: {
    listeners: [{ name: 'tls', port: 9093, type: 'internal', tls: true, authentication: { type: 'tls' } }],
    authorization: { type: 'simple', superUsers: ['CN=tester'] },
    config: { 'default.replication.factor': 3, 'min.insync.replicas': 2, 'offsets.topic.num.partitions': 3 },
  },
  // The volumes are directories on a shared disk, which other files may fill.
  cruiseControl: {
    config: { 'disk.capacity.threshold': 1 },
    autoRebalance: [{ mode: 'add-brokers' }, { mode: 'remove-brokers' }],
  },
};

export interface Load {
  readonly failures: readonly string[];
  /** How much longer the slowest write has taken than the fastest. */
  readonly pauseMs: number;
}

/** The Kafka resource is called `shop`. */
export class OperatedCluster {
  readonly kubernetes: Kubernetes;
  readonly helm: Helm;
  readonly #acknowledged: string[] = [];
  #loads = 0;

  constructor(kubernetes: Kubernetes, helm: Helm) {
    this.kubernetes = kubernetes;
    this.helm = helm;
  }

  /** Installs the operator, by default on three Kubernetes nodes. Returns undefined if the test is skipped. */
  static async start(t: TestContext, machines = 3): Promise<OperatedCluster | undefined> {
    const kubernetes = await Kubernetes.start(t, machines);
    if (kubernetes === undefined) return undefined;
    const helm = await Helm.on(t, kubernetes);
    await helm.applyCrds();
    await Promise.all([helm.apply('skarab-operator'), kubernetes.startClient()]);
    return new OperatedCluster(kubernetes, helm);
  }

  applyKafka(spec: object = KAFKA_SPEC, name = 'shop'): Promise<void> {
    return this.kubernetes.apply({ apiVersion: 'kafka.strimzi.io/v1', kind: 'Kafka', metadata: { name }, spec });
  }

  applyPool(
    name: string,
    replicas: number,
    roles: readonly string[],
    fields: object = {},
    cluster = 'shop',
  ): Promise<void> {
    const metadata = { name, labels: { 'strimzi.io/cluster': cluster } };
    const spec = { replicas, roles, storage: { type: 'persistent-claim', size: '1Gi' }, ...fields };
    return this.kubernetes.apply({ apiVersion: 'kafka.strimzi.io/v1', kind: 'KafkaNodePool', metadata, spec });
  }

  /** Merges fields into `spec.kafka`. */
  async change(kafka: object): Promise<void> {
    await this.kubernetes.kubectl(
      'patch',
      'kafka/shop',
      '--type=merge',
      '--patch',
      JSON.stringify({ spec: { kafka } }),
    );
  }

  /** Returns a field of an object, such as `read('kafka/shop', '.status.clusterId')`. */
  read(object: string, path: string): Promise<string> {
    return this.kubernetes.kubectl('get', object, '--ignore-not-found', `--output=jsonpath={${path}}`);
  }

  /** Returns a field of each node's pod, in the order of their names. */
  async pods(path: string): Promise<string[]> {
    const output = await this.kubernetes.kubectl(
      'get',
      'pods',
      '--selector=strimzi.io/name=shop-kafka',
      `--output=jsonpath={.items[*]${path}}`,
    );
    return output.split(' ').filter((value) => value !== '');
  }

  /** Waits until `isDone` holds, and then until the Kafka resource is ready with its latest spec. */
  untilReady(isDone: () => Promise<boolean> = async () => true, name = 'shop'): Promise<void> {
    return this.kubernetes.untilNo(async () => {
      const hasChanged = await isDone();
      const { metadata, status } = JSON.parse(await this.kubernetes.kubectl('get', `kafka/${name}`, '--output=json'));
      const types = status?.conditions.map(({ type }: { type: string }) => type) ?? [];
      const isReady =
        status?.observedGeneration === metadata.generation && types[0] === 'Ready' && !types.includes('Reconciling');
      return hasChanged && isReady ? undefined : JSON.stringify(status?.conditions ?? 'no status');
    });
  }

  async secret(name: string, key: string): Promise<string> {
    return Buffer.from(await this.read(`secret/${name}`, `.data.${key.replaceAll('.', '\\.')}`), 'base64').toString();
  }

  /** Gives the client a certificate and the current cluster CA. The client never learns of a later CA by itself. */
  async logIn(): Promise<void> {
    const signer = parseSigner(
      await this.secret('shop-clients-ca', 'ca.key'),
      await this.secret('shop-clients-ca-cert', 'ca.crt'),
    )!;
    const { key, chain } = await new Pki(systemClock, systemRandom).issue(signer, {
      commonName: 'tester',
      validityMs: 86_400_000,
    });
    await this.kubernetes.shell(`
      echo '${key}${chain}' >/tmp/user.pem
      echo '${await this.secret('shop-cluster-ca-cert', 'ca.crt')}' >/tmp/ca.pem
      printf '%s\\n' security.protocol=SSL retries=2147483647 ssl.{key,trust}store.type=PEM ssl.keystore.location=/tmp/user.pem ssl.truststore.location=/tmp/ca.pem >/tmp/client.properties`);
  }

  /** Runs one of Kafka's tools as the client, such as `tool('topics', '--list')`. */
  tool(name: string, args: string): Promise<string> {
    return this.kubernetes.shell(`kafka-${name}.sh ${CLIENT} ${args}`);
  }

  /** Writes to the topic `orders` with acks=all while `change` runs. */
  async underLoad(change: () => Promise<void>): Promise<Load> {
    const count = async () => Number(await this.kubernetes.shell('grep -c producer_send_success /tmp/load || true'));
    const untilMore = (than: number) =>
      this.kubernetes.untilNo(async () => ((await count()) > than ? undefined : 'no write is acknowledged'));
    await this.kubernetes.shell(`PREFIX=${++this.#loads}\n${START_LOAD}`);

    let output: string;
    try {
      await untilMore(WARM_UP);
      await change();
      await untilMore(await count());
    } finally {
      output = await this.kubernetes.shell(STOP_LOAD);
    }

    const events = output
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const acknowledged = events.filter(({ name }) => name === 'producer_send_success');
    this.#acknowledged.push(...acknowledged.map(({ value }) => value));
    const delays = acknowledged.map(({ timestamp, value }) => timestamp - Number(value.split('.')[1]) * INTERVAL_MS);

    // Skip the first writes, which also wait for the connection.
    const pauseMs = Math.max(...delays.slice(WARM_UP)) - Math.min(...delays);
    return {
      failures: events.filter(({ name }) => name === 'producer_send_error').map(({ message }) => message),
      pauseMs,
    };
  }

  /** Waits until a consumer has read every record that was acknowledged. */
  async checkRecords(): Promise<void> {
    assert.ok(this.#acknowledged.length > 0);
    await this.kubernetes.untilNo(async () => {
      const stored = await this.tool('console-consumer', '--topic orders --from-beginning --timeout-ms 5000 || true');
      const missing = new Set(this.#acknowledged).difference(new Set(stored.split('\n')));
      return missing.size === 0 ? undefined : `${missing.size} records are missing: ${[...missing].slice(0, 5)}`;
    });
  }

  /** Asks Kubernetes to evict a pod. Resolves with the reason if the eviction is denied, and otherwise with ''. */
  async evict(name: string): Promise<string> {
    const path = `/api/v1/namespaces/${this.kubernetes.namespace}/pods/${name}/eviction`;
    const eviction = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } });
    return (await this.kubernetes.attempt(['kubectl', 'create', '--raw', path, '--filename=-'], eviction)).stderr;
  }
}
