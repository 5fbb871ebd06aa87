/**
 * A server under test: one combined node, or a cluster of combined nodes.
 */
import { type Admin, type ClientError, Kafka } from '@skarab/client';
import type { ClientConnection } from '@skarab/connections';
import { awaitLeaders, now, pause, retry } from '@skarab/load';
import type { DistantStore } from '@skarab/object-store/testing';
import type { Options } from '../process/line-process.ts';
import { childrenOf } from '../process/proc-stat.ts';
import { type AdditionalProperties, createNodeFiles, type Properties } from './node-files.ts';
import { ServerNode } from './server-node.ts';
import type { SystemUnderTest } from './system.ts';

const ADMIN_TIMEOUT_MS = 60_000;
const POLL_MS = 20;
const DELETION_TIMEOUT_MS = 5000;

export class Server {
  readonly nodes: readonly ServerNode[];

  /** The options that make a load use a secured listener instead of the plain one. */
  securedAccess: Options | undefined;
  /** The store of tiered storage. It is closed when the server is discarded. */
  store: DistantStore | undefined;

  private constructor(nodes: readonly ServerNode[]) {
    this.nodes = nodes;
  }

  /**
   * Creates and formats directories for `size` nodes in `workDirectory`. Does not start them. `properties` are added to
   * server.properties.
   */
  static async create(
    system: SystemUnderTest,
    workDirectory: string,
    size = 1,
    properties: AdditionalProperties = {},
  ): Promise<Server> {
    const files = await createNodeFiles(workDirectory, system.name, size, properties);
    const server = new Server(files.map((one) => new ServerNode(system, one)));
    await Promise.all(server.nodes.map((node) => node.format()));
    return server;
  }

  get bootstrap(): string {
    return this.nodes.map(({ address }) => address).join(',');
  }

  /** The options with which a load connects. */
  get access(): Options {
    return this.securedAccess ?? { bootstrap: this.bootstrap };
  }

  /** The process IDs of all nodes, including those that a launcher has started. */
  get pids(): readonly number[] {
    return this.nodes.flatMap(({ pid }) => [pid, ...childrenOf(pid)]);
  }

  /** Time at which the first process was spawned, as returned by `now()`. */
  get spawnedAtMs(): number {
    return Math.min(...this.nodes.map(({ spawnedAtMs }) => spawnedAtMs));
  }

  /** A connection to the first node, for requests outside the measured load. */
  get client(): ClientConnection {
    return this.nodes[0]!.client;
  }

  /**
   * Creates a topic unless it exists, and waits until it serves requests. Scenarios that measure topic creation use
   * `wire/topics.ts` instead.
   *
   * @throws ClientError
   */
  async createTopic(name: string, partitions: number, replicationFactor = 1): Promise<void> {
    await using admin = this.#admin();
    await admin.createTopics({ name, partitions, replicationFactor }).catch((error: ClientError) => {
      if (error.code !== 'TOPIC_ALREADY_EXISTS') throw error;
    });
    await this.#awaitServed(admin, name, partitions);
  }

  /**
   * Creates a topic whose only replicas are on the first node.
   *
   * @throws ClientError
   */
  async createTopicOnFirstNode(name: string, partitions: number): Promise<void> {
    await using admin = this.#admin();
    await admin.createTopics({ name, assignment: Array.from({ length: partitions }, () => [this.nodes[0]!.id]) });
    await this.#awaitServed(admin, name, partitions);
  }

  /** @throws ClientError */
  async configureTopic(name: string, set: Properties): Promise<void> {
    await using admin = this.#admin();
    await admin.alterConfigs({ type: 'TOPIC', name, set });
  }

  /**
   * Deletes a topic, and waits a few seconds at most for its files to disappear, so that `sync` does not write them.
   *
   * @throws ClientError
   */
  async deleteTopic(name: string): Promise<void> {
    await using admin = this.#admin();
    await admin.deleteTopics(name);
    const deadlineMs = now() + DELETION_TIMEOUT_MS;
    while (this.nodes.some((node) => node.hasFilesOf(name)) && now() < deadlineMs) await pause(POLL_MS);
  }

  /**
   * Starts all nodes and resolves when they serve requests.
   *
   * @throws Error with the end of a node's log.
   */
  async start(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.start(this.nodes.length * (node.system.brokers ?? 1))));
  }

  /** Shuts all nodes down cleanly, at the same time. Resolves with the elapsed milliseconds. */
  async stop(): Promise<number> {
    return Math.max(...(await Promise.all(this.nodes.map((node) => node.stop()))));
  }

  /** Sends SIGKILL to all nodes. */
  async kill(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
  }

  /** Kills all nodes and removes their directories. */
  async discard(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.discard()));
    this.store?.[Symbol.dispose]();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.discard();
  }

  /**
   * JVM Kafka publishes a leader before it serves requests. If it rejects an idempotent producer's first batch and then
   * accepts the second, the producer is stuck with OUT_OF_ORDER_SEQUENCE_NUMBER. So every leader must respond first.
   */
  async #awaitServed(admin: Admin, topic: string, partitions: number): Promise<void> {
    await awaitLeaders(this.client, topic, partitions);
    const all = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }));
    await retry(`the leaders of ${topic}`, ADMIN_TIMEOUT_MS, POLL_MS, () => admin.listOffsets(all));
  }

  #admin(): Admin {
    const kafka = new Kafka({ bootstrapServers: this.bootstrap, requestTimeoutMs: ADMIN_TIMEOUT_MS });
    return kafka.admin({ metricsPush: false });
  }
}
