/** The secured, tiered cluster of the upgrade test, and the services and loads that its parts add. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { type Admin, Kafka, text } from '@skarab/client';
import type { ProcessCluster } from '../../harness/cluster/process-cluster.ts';
import { eventually, until } from '../../harness/eventually.ts';
import { freePort } from '../../harness/ports.ts';
import { committedOutput } from '../../harness/streams/committed-output.ts';
import { startCluster } from '../../interop/cluster/harness.ts';
import { scratchDirectory, writeProperties } from '../../interop/harness.ts';
import type { Build } from './builds.ts';
import { Load } from './load.ts';
import { PATIENCE_MS, Service } from './service.ts';

/** One system of the platform, with its data. */
export interface Part {
  /** Returns a number that grows while the output of the system does. */
  progress?(): Promise<number>;
  /** Runs once after the loads have stopped, and continues what the baseline has left behind. */
  finish?(): Promise<void>;
  /** Compares the output with what the loads have written. It changes nothing, so it can be repeated. */
  check(): Promise<void>;
  /** Loses, duplicates or resets something, which `check` must notice. */
  damage(): Promise<unknown>;
}

export const MECHANISM = 'SCRAM-SHA-512';
export const PASSWORD = 'secret';
const JAAS = `org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="${PASSWORD}";`;

/** Twenty processes on a small machine delay each other, which must not look like the failure of a node. */
export const PATIENT_NODES = {
  'controller.quorum.fetch.timeout.ms': '20000',
  'controller.quorum.request.timeout.ms': '20000',
  'controller.quorum.election.timeout.ms': '4000',
  'broker.session.timeout.ms': '60000',
};

/** Returns the properties with which a service authenticates. */
export const credentials = (prefix = ''): Record<string, string> => ({
  [`${prefix}security.protocol`]: 'SASL_PLAINTEXT',
  [`${prefix}sasl.mechanism`]: MECHANISM,
  [`${prefix}sasl.jaas.config`]: JAAS,
});

export const ascending = (numbers: Iterable<number>): number[] => [...numbers].sort((a, b) => a - b);

/** Repeats an idempotent request, or a check of output that is still catching up. */
export const patiently = <Result>(action: () => Promise<Result>) => eventually(action, { timeoutMs: PATIENCE_MS });

export class Platform {
  readonly baseline: Build;
  readonly directory: string;
  readonly cluster: ProcessCluster;
  /** Connects as the super user. */
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly services: Service[] = [];
  readonly loads: Load[] = [];
  readonly #endings = new AsyncDisposableStack();

  private constructor(baseline: Build, directory: string, cluster: ProcessCluster) {
    this.baseline = baseline;
    this.directory = directory;
    this.cluster = cluster;
    this.kafka = this.connectAs('admin');
    this.admin = this.kafka.admin();
    this.defer(() => this.admin.close());
  }

  static async start(t: TestContext, baseline: Build): Promise<Platform> {
    const directory = await scratchDirectory(t);
    await mkdir(join(directory, 'bucket'));
    const cluster = await startCluster(t, {
      nodes: [1, 2, 3].map((id) => ({ id, roles: 'broker,controller', distribution: baseline })),
      formatOptions: ['--add-scram', `${MECHANISM}=[name=admin,password=${PASSWORD}]`],
      properties: {
        'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': MECHANISM,
        'sasl.mechanism.inter.broker.protocol': MECHANISM,
        'listener.name.plaintext.scram-sha-512.sasl.jaas.config': JAAS,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin;User:ANONYMOUS',
        ...PATIENT_NODES,
        // At this interval, the baseline deletes share groups without members.
        'offsets.retention.check.interval.ms': '86400000',
        'default.replication.factor': '3',
        'min.insync.replicas': '2',
        'remote.log.storage.system.enable': 'true',
        'rsm.config.url': `file://${join(directory, 'bucket')}`,
        'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
        'remote.log.manager.task.interval.ms': '2000',
        'log.retention.check.interval.ms': '2000',
        'log.initial.task.delay.ms': '2000',
      },
    });

    const platform = new Platform(baseline, directory, cluster);
    await patiently(async () => (await platform.admin.describeCluster()).nodes.length === 3);
    return platform;
  }

  /** Calls `end` on disposal, while the cluster is still running. */
  defer(end: () => unknown): void {
    this.#endings.defer(async () => void (await end()));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#endings.disposeAsync();
  }

  connectAs(username: string, password = PASSWORD): Kafka {
    const { bootstrapServers } = this.cluster;
    return new Kafka({ bootstrapServers, sasl: { mechanism: MECHANISM, username, password } });
  }

  async createTopic(name: string, partitions = 2, configs = {}): Promise<void> {
    await this.admin.ensureTopic({ name, partitions, replicationFactor: 3, configs });
  }

  /** Starts instances of `skarab COMMAND FILE` with the baseline. The file is written once, and never changed. */
  async startServices(command: string, count: number, properties: object, readyPath?: string): Promise<Service[]> {
    const started: Service[] = [];
    for (let i = 1; i <= count; i++) {
      const name = `${command.split(' ')[0]}-${i}`;
      const listeners = `http://127.0.0.1:${await freePort()}`;
      const file = await writeProperties(join(this.directory, `${name}.properties`), { listeners, ...properties });
      const commandOf = ({ home }: Build) => [join(home, 'bin/skarab'), ...command.split(' '), file];
      started.push(await this.add(new Service(name, listeners, commandOf, readyPath)));
    }
    return started;
  }

  async add(service: Service): Promise<Service> {
    this.defer(() => service.kill());
    await service.start(this.baseline);
    this.services.push(service);
    return service;
  }

  startLoad(name: string, step: (number: number) => Promise<unknown>, pauseMs = 700): Load {
    const load = new Load(name, step, pauseMs);
    this.defer(() => void load.stop());
    this.loads.push(load);
    return load;
  }

  /** Waits until every load and the output of every part have advanced. */
  async untilProgress(parts: ReadonlyMap<string, Part>): Promise<void> {
    const measures = [
      ...this.loads.map((load) => [`the load '${load.name}'`, async () => load.count] as const),
      ...[...parts].flatMap(([name, { progress }]) => (progress ? [[name, () => patiently(progress)] as const] : [])),
    ];
    await Promise.all(
      measures.map(async ([name, measure]) => {
        const before = await measure();
        const hasAdvanced = async (): Promise<boolean> => {
          for (const service of this.services) service.assertRunning();
          return (await measure()) > before;
        };
        await until(hasAdvanced, { what: `${name} to advance`, timeoutMs: PATIENCE_MS });
      }),
    );
  }
}

/** Returns the committed values of a topic as numbers, in ascending order. */
export async function readNumbers(kafka: Kafka, topic: string): Promise<number[]> {
  return ascending((await committedOutput(kafka, topic, text)).map(([, value]) => Number(value)));
}

/** Returns the sum of the last stable offsets of a topic. */
export async function sumOfEnds(admin: Admin, topic: string): Promise<number> {
  const { partitions } = await admin.describeTopics(topic);
  const wanted = partitions.map(({ partition }) => ({ topic, partition }));
  const ends = await admin.listOffsets(wanted, { isolationLevel: 'read_committed' });
  return ends.reduce((sum, { offset }) => sum + offset, 0);
}

export async function writeOne(kafka: Kafka, topic: string, key: string, value: string): Promise<void> {
  await using producer = kafka.producer();
  await producer.send({ topic, key, value });
}
