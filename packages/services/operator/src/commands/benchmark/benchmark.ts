/**
 * `skarab operator benchmark`: creates a cluster, measures it and its operator, and deletes it. It uses only features
 * that Strimzi also has, so it can measure either operator.
 */
import { ConcurrencyLimit, sleep } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { isReady } from '../../core/cluster/pods.ts';
import { KAFKA, POOL } from '../../core/cluster/resources.ts';
import { CONFIG_MAP, POD } from '../../core/kinds.ts';
import { type Kind, type KubeObject, labelOf, type Resource } from '../../core/objects.ts';
import { CLUSTER_LABEL } from '../../core/ownership.ts';
import { TOPIC } from '../../core/topic/resource.ts';
import type { CommandContext, RunCommand } from '../command.ts';
import { buildResources, parseSettings, type Settings, settingsText } from './resources.ts';
import { produceDuring } from './steady-writes.ts';

const DEADLINE_MS = 1_200_000;
const POLL_MS = 500;
const BATCH_BYTES = [65_536, 1024];

const hasReady = (resource: Resource | undefined): boolean =>
  resource?.status?.observedGeneration === resource?.metadata.generation &&
  resource?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true &&
  !resource.status.conditions.some(({ type }) => type === 'Reconciling');

export const benchmark: RunCommand = async (context) => {
  const {
    api,
    installation: { namespace },
    operands: [cluster, ...rest],
    print,
  } = context;
  if (cluster === undefined) throw new Error('name the cluster that the benchmark creates');

  const settings = parseSettings(rest);
  const name = `${cluster}-report`;
  for (const [kind, taken] of [
    [KAFKA, cluster],
    [CONFIG_MAP, name],
  ] as const)
    if (await api.get<KubeObject>(kind, namespace, taken))
      throw new Error(`the ${kind.kind} ${taken} exists; delete it, or choose another name`);

  const run = new Run(cluster, settings, context);
  try {
    await run.measure();
  } finally {
    await run.cleanUp();
  }

  const lines = [
    settingsText(settings),
    '',
    '| Measurement | Value |',
    '| --- | ---: |',
    ...Object.entries(run.results).map((row) => `| ${row.join(' | ')} |`),
  ];

  const data = {
    'report.md': `${lines.join('\n')}\n`,
    'report.json': JSON.stringify({ settings, results: run.results }),
  };
  for (const line of ['', ...lines]) print(line);
  await api.create(CONFIG_MAP, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { namespace, name }, data });
  return 0;
};

class Run {
  readonly results: Record<string, number> = {};
  readonly #cluster: string;
  readonly #settings: Settings;
  readonly #context: CommandContext;
  readonly #created: [Kind, KubeObject][] = [];

  constructor(cluster: string, settings: Settings, context: CommandContext) {
    this.#cluster = cluster;
    this.#settings = settings;
    this.#context = context;
  }

  async measure(): Promise<void> {
    const {
      installation: { namespace },
      clock,
    } = this.#context;
    const { kafka, pool, topic } = buildResources(namespace, this.#cluster, this.#settings);
    await this.#time('Seconds from the resources to Ready', async () => {
      await this.#create(POOL, pool);
      await this.#create(KAFKA, kafka);
      await this.#until('the Kafka is Ready', () => this.#isKafkaReady());
    });

    const bootstrapServers = `${this.#cluster}-kafka-bootstrap.${namespace}.svc:9092`;
    for (const size of BATCH_BYTES) await this.#load(bootstrapServers, size);
    const writes = await produceDuring(new Kafka({ bootstrapServers }), clock, () =>
      this.#time('Seconds for a rolling update', () => this.#roll(kafka)),
    );
    this.#note('Longest write during the rolling update, ms', writes.longestMs);
    for (const name of ['acknowledged', 'failed', 'missing'] as const)
      this.#note(`Writes during the rolling update that are ${name}`, writes[name]);

    const length = Number(this.#settings.topics);
    await this.#time(`Seconds until ${length} KafkaTopics are Ready`, async () => {
      const limit = new ConcurrencyLimit(8);
      await Promise.all(Array.from({ length }, (_, index) => limit.run(() => this.#create(TOPIC, topic(index)))));
      await this.#until(
        'all KafkaTopics are Ready',
        async () => (await this.#members(TOPIC)).filter(hasReady).length >= length,
        2000,
      );
    });
  }

  /**
   * Deletes what the benchmark has created. The KafkaTopics go first, because Strimzi never removes their finalizers
   * once their cluster is gone.
   */
  async cleanUp(): Promise<void> {
    const { api } = this.#context;
    for (const [kind, object] of this.#created) if (kind === TOPIC) await api.delete(kind, object);
    try {
      await this.#until(
        'the KafkaTopics have gone',
        async () => (await this.#members(TOPIC)).every(({ metadata }) => !metadata.deletionTimestamp),
        2000,
      );
    } finally {
      for (const [kind, object] of this.#created.toReversed()) if (kind !== TOPIC) await api.delete(kind, object);
    }
  }

  async #load(bootstrap: string, size: number): Promise<void> {
    const { seconds, megabytes } = this.#settings;
    const options = {
      'bootstrap-server': bootstrap,
      'replication-factor': 3,
      size,
      seconds,
      requests: Math.ceil((Number(megabytes) * 1e6) / size),
    };
    for (const line of await this.#context.load([
      ...Object.entries(options).flatMap(([name, value]) => [`--${name}`, String(value)]),
      '--json',
    ])) {
      const results = JSON.parse(line) as { load: string; bytes: number; seconds: number; p99Ms: number };
      const name = `${results.load === 'produce' ? 'Produce' : 'Fetch'} batches of ${size / 1024} KiB`;
      this.#note(`${name}, MB/s`, results.bytes / results.seconds / 1e6);
      this.#note(`${name}, p99 in ms`, results.p99Ms);
    }
  }

  async #roll(kafka: KubeObject): Promise<void> {
    const pods = async () =>
      (await this.#members(POD)).filter((pod) => labelOf(pod, 'strimzi.io/broker-role') === 'true');
    const old = new Set((await pods()).map(({ metadata }) => metadata.uid));
    await this.#context.api.patch(KAFKA, kafka, {
      spec: { kafka: { template: { kafkaContainer: { env: [{ name: 'ROLL', value: '1' }] } } } },
    });
    await this.#until('all pods are new', async () => {
      const fresh = (await pods()).filter((pod) => isReady(pod) && !old.has(pod.metadata.uid));
      return fresh.length >= old.size && (await this.#isKafkaReady());
    });
  }

  async #isKafkaReady(): Promise<boolean> {
    return hasReady(await this.#context.api.get(KAFKA, this.#context.installation.namespace, this.#cluster));
  }

  async #members<Type extends KubeObject>(kind: Kind<Type>): Promise<Type[]> {
    const { items } = await this.#context.api.list(kind, {
      namespace: this.#context.installation.namespace,
      label: CLUSTER_LABEL,
    });
    return items.filter((item) => labelOf(item, CLUSTER_LABEL) === this.#cluster);
  }

  async #create(kind: Kind, object: KubeObject): Promise<void> {
    this.#created.push([kind, await this.#context.api.create(kind, object)]);
  }

  async #until(what: string, isDone: () => Promise<boolean>, pollMs = POLL_MS): Promise<void> {
    const { clock } = this.#context;
    for (const endMs = clock.monotonicMs() + DEADLINE_MS; !(await isDone()); await sleep(clock, pollMs))
      if (clock.monotonicMs() > endMs)
        throw new Error(`waited ${DEADLINE_MS / 60_000} minutes until ${what}; look at the events of the namespace`);
  }

  async #time(name: string, work: () => Promise<void>): Promise<void> {
    const startMs = this.#context.clock.monotonicMs();
    await work();
    this.#note(name, (this.#context.clock.monotonicMs() - startMs) / 1000);
  }

  #note(name: string, value: number): void {
    this.results[name] = Math.round(value * 10) / 10;
    this.#context.print(`${name}: ${this.results[name]}`);
  }
}
