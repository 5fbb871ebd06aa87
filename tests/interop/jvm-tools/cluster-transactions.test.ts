/**
 * Kills three nodes one after the other while Java clients consume, transform and produce records in transactions. Each
 * record must be processed exactly once, in groups of both protocols, and committed offsets must never decrease.
 *
 * Every node is both broker and controller, and leads and coordinates some partitions.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { simulateDelay } from '../../harness/delays.ts';
import { until } from '../../harness/eventually.ts';
import { type Distribution, requireKafkaJvm, startBrokerProcess } from '../../harness/kafka-jvm/jvm.ts';
import { freePorts } from '../../harness/ports.ts';
import { type BrokerProcess, scratchDirectory, skarab } from '../harness.ts';

const java = join(import.meta.dirname, 'java', 'ClusterTransactions.java');
const IDS = [1, 2, 3];
const SECONDS = 30;
const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';

/** Nodes that keep their ports when they restart. */
class Nodes {
  readonly #distribution: Distribution;
  readonly #directory: string;
  readonly #ports: ReadonlyMap<number, readonly [broker: number, controller: number]>;
  readonly #controllers: string;
  readonly #running = new Map<number, BrokerProcess>();

  static async start(t: TestContext, distribution: Distribution): Promise<Nodes> {
    const ports = new Map<number, readonly [number, number]>();
    const free = await freePorts(2 * IDS.length);
    for (const id of IDS) ports.set(id, [free.pop()!, free.pop()!]);
    const nodes = new Nodes(distribution, await scratchDirectory(t), ports);
    t.after(() => nodes.stop());
    await Promise.all(IDS.map((id) => nodes.start(id, true)));
    return nodes;
  }

  private constructor(
    distribution: Distribution,
    directory: string,
    ports: ReadonlyMap<number, readonly [number, number]>,
  ) {
    this.#distribution = distribution;
    this.#directory = directory;
    this.#ports = ports;
    this.#controllers = IDS.map(
      (id) => `${id}@127.0.0.1:${ports.get(id)![1]}:${randomBytes(16).fill(id, 0, 1).toString('base64url')}`,
    ).join(',');
  }

  get bootstrapServers(): string {
    return [...this.#ports.values()].map(([port]) => `127.0.0.1:${port}`).join(',');
  }

  async start(id: number, isFirst = false): Promise<void> {
    const [port, controllerPort] = this.#ports.get(id)!;
    const listeners = `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`;
    const properties = {
      'node.id': String(id),
      'controller.quorum.bootstrap.servers': [...this.#ports.values()].map(([, at]) => `127.0.0.1:${at}`).join(','),
      listeners,
      'advertised.listeners': listeners,
      'offsets.topic.replication.factor': '3',
      'transaction.state.log.replication.factor': '3',
      'transaction.state.log.min.isr': '2',
      'broker.session.timeout.ms': '3000',
      'broker.heartbeat.interval.ms': '500',
    };
    const format = isFirst && ['-t', CLUSTER_ID, '--initial-controllers', this.#controllers];
    const dataDir = join(this.#directory, `node-${id}`);
    this.#running.set(id, await startBrokerProcess(this.#distribution, { properties, dataDir, format }));
  }

  hasTopic(topic: string): boolean {
    return IDS.every((id) => existsSync(join(this.#directory, `node-${id}`, `${topic}-0`)));
  }

  async kill(id: number): Promise<void> {
    const node = this.#running.get(id);
    this.#running.delete(id);
    await node?.kill();
  }

  async stop(): Promise<void> {
    await Promise.all([...this.#running.values()].map((node) => node.kill()));
  }
}

test('the Java client processes records exactly once while nodes are killed', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const classes = await jvm.compile(java);
  const nodes = await Nodes.start(t, process.env['SKARAB_INTEROP_BROKER'] === 'jvm' ? jvm : skarab);
  const args = [nodes.bootstrapServers, String(SECONDS)];
  const running = jvm.runClass('ClusterTransactions', args, { classes, timeoutMs: 180_000 });
  let isOver = false;
  const over = running.finally(() => {
    isOver = true;
  });
  over.catch(() => {});

  // The creation of topics is not idempotent, so it must not be interrupted.
  await until(() => isOver || ['out-classic', 'out-consumer'].every((topic) => nodes.hasTopic(topic)), 'the topics');
  for (const id of IDS) {
    await simulateDelay(5_000);
    if (isOver) break;
    await nodes.kill(id);
    await simulateDelay(2_500);
    await nodes.start(id);
  }

  const { code, stdout, stderr } = await over;
  t.diagnostic(stdout.trim().replaceAll('\n', '; '));
  assert.equal(code, 0, `${stdout}\n${stderr}`);
  for (const protocol of ['classic', 'consumer']) assert.match(stdout, new RegExp(`^ok ${protocol}$`, 'm'));
});
