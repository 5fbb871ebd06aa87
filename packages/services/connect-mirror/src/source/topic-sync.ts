/**
 * The background work of MirrorSourceConnector. It discovers source topics and creates their remote topics. It also
 * syncs topic configurations and ACLs.
 */
import type { Admin, TopicDescription } from '@skarab/client';
import type { ConnectorContext, Properties } from '@skarab/connector';
import { collectResults, createAdmin, repeat, warn } from '../clients.ts';
import type { ReplicationPolicy } from '../core/replication-policy.ts';
import { createReplicationPolicy, createTopicClassifier, type TopicDecision } from '../core/selection.ts';
import { intervalMsOf, type sourceSettings } from '../core/settings.ts';
import { FlowStateReader } from '../flow-state.ts';
import { generateTaskConfigs } from '../task-configs.ts';
import { checkWorkerCluster, isSameCluster } from './cluster-checks.ts';
import { ConfigSync } from './config-sync.ts';

type Context = ConnectorContext<typeof sourceSettings>;

export const PARTITIONS_PROPERTY = 'task.assigned.partitions';
const DEFAULT_REPLICAS = 2;
const ACLS_FAILED = 'cannot sync ACLs; to do without them, set sync.topic.acls.enabled=false';
const EXCLUSION_WARNINGS: Partial<Record<TopicDecision, string>> = {
  confined: 'the topic is not replicated, because topics.confined keeps it in another region',
  returning:
    'the topic is not replicated, because the opposite flow would replicate it back in a cycle: exclude it from one of them',
};

export async function* sourceTasks(context: Context, maxTasks: number): AsyncGenerator<Properties[]> {
  const { settings } = context;
  await using source = createAdmin(context, 'source', 'replication');
  await using target = createAdmin(context, 'target', 'replication');
  const ended = new AbortController();
  const own = { ...context, signal: AbortSignal.any([context.signal, ended.signal]) };
  const configs = new ConfigSync(own, source, target);
  const sync = new TopicSync(own, source, target, configs);
  await using state = new FlowStateReader(own);
  // After a failover, the target is the primary. During a failback, the target is the original of the source.
  const whileCopying = (work: () => Promise<unknown>) => async (): Promise<void> => {
    const { phase, reverses } = await state.read(target);
    if (phase === 'running' && reverses === undefined) await work();
  };
  const syncConfigs = whileCopying(async () => configs.apply(await configs.changesOf(sync.copied)));
  const syncAcls = whileCopying(() => configs.syncAcls());

  void checkWorkerCluster(own, target);
  const intervalMs = intervalMsOf(settings, 'refresh.topics');
  let rounds: Promise<unknown> | undefined;

  try {
    for await (const tasks of generateTaskConfigs(own, {
      property: PARTITIONS_PROPERTY,
      maxTasks,
      intervalMs,
      find: () => sync.refresh(),
    })) {
      rounds ??= Promise.all([
        repeat(own, intervalMsOf(settings, 'sync.topic.configs'), 'cannot sync configurations', syncConfigs),
        repeat(own, intervalMsOf(settings, 'sync.topic.acls'), ACLS_FAILED, syncAcls),
      ]);
      yield tasks;
    }

    await rounds;
  } finally {
    ended.abort();
  }
}

class TopicSync {
  readonly #context: Context;
  readonly #source: Admin;
  readonly #target: Admin;
  readonly #policy: ReplicationPolicy;
  readonly #classify: (topic: string) => TopicDecision;
  readonly #configs: ConfigSync;
  readonly #limits: { readonly signal: AbortSignal };
  /** The source topics whose remote topic exists. */
  copied: readonly string[] = [];
  #excluded = new Map<string, TopicDecision>();
  #uncopiedCount = 0;

  constructor(context: Context, source: Admin, target: Admin, configs: ConfigSync) {
    const { settings, signal, metrics } = context;
    this.#context = context;
    this.#source = source;
    this.#target = target;
    this.#policy = createReplicationPolicy(settings);
    this.#classify = createTopicClassifier(settings);
    this.#configs = configs;
    this.#limits = { signal };
    const prefix = 'kafka_connect_mirror_source_connector';
    metrics.gauge(
      `${prefix}_excluded_topics`,
      '1 for each topic that is confined to another region or would form a replication cycle',
      () => [...this.#excluded].map(([topic, reason]) => [{ topic, reason }, 1]),
    );
    metrics.gauge(
      `${prefix}_unreplicated_partitions`,
      'Partitions that cannot be created in the target',
      () => this.#uncopiedCount,
    );
  }

  /** Creates missing remote topics and partitions, and returns the source partitions that can be replicated. */
  async refresh(): Promise<{ names: string[]; isComplete: boolean }> {
    const listed = await this.#source.listTopics(this.#limits);
    const topics = await this.#describe(this.#source, this.#select(listed.map(({ name }) => name)));
    const existing = new Set((await this.#target.listTopics(this.#limits)).map(({ name }) => name));
    const remotes = topics.map(({ name }) => this.#policy.remote(name)).filter((name) => existing.has(name));
    const copies = await this.#describe(this.#target, remotes);

    // With transforms, the records may be routed to another topic, so a missing remote topic does not block
    // replication.
    const needsCopy = (this.#context.properties['transforms'] ?? '').trim() === '';
    if (needsCopy) await this.#rejectSelfReplication(topics, copies);
    const counts = new Map(copies.map(({ name, partitions }) => [name, partitions.length]));
    const countOf = ({ name }: TopicDescription): number => counts.get(this.#policy.remote(name)) ?? 0;
    await this.#create(
      topics.filter((topic) => countOf(topic) === 0),
      counts,
    );

    await this.#addPartitions(
      topics.filter((topic) => countOf(topic) > 0 && countOf(topic) < topic.partitions.length),
      counts,
    );
    this.copied = topics.filter((topic) => countOf(topic) > 0).map(({ name }) => name);

    const names = topics.flatMap((topic) =>
      topic.partitions
        .filter(({ partition }) => !needsCopy || partition < countOf(topic))
        .map(({ partition }) => `${topic.name}-${partition}`),
    );
    this.#uncopiedCount = topics.reduce((sum, { partitions }) => sum + partitions.length, 0) - names.length;
    const uncopied = topics.filter((topic) => needsCopy && countOf(topic) < topic.partitions.length);
    const reason = `These topics are not replicated, because the target does not create them or their partitions: ${uncopied.map(({ name }) => name).join(', ')}. The log has its error.`;
    this.#context.reportStall('remote-topics', uncopied.length > 0 ? reason : undefined, 'FAILED');
    return { names, isComplete: this.#uncopiedCount === 0 };
  }

  /**
   * Rejects a topic that would be replicated into itself, because it would grow until the disk is full.
   *
   * @throws Error
   */
  async #rejectSelfReplication(
    topics: readonly TopicDescription[],
    copies: readonly TopicDescription[],
  ): Promise<void> {
    const ids = new Map(copies.map(({ name, topicId }) => [name, topicId]));
    const same = topics.find(({ name, topicId }) => this.#policy.remote(name) === name && ids.get(name) === topicId);
    if (same !== undefined && (await isSameCluster(this.#source, this.#target, this.#context.signal)))
      throw new Error(
        `${same.name} would be replicated into itself, because source and target are one cluster: check their bootstrap.servers`,
      );
  }

  /** Returns the topics to replicate. It warns once about each topic that is confined or would form a cycle. */
  #select(topics: readonly string[]): string[] {
    const known = this.#excluded;
    this.#excluded = new Map();
    return topics.filter((topic) => {
      const decision = this.#classify(topic);
      const reason = EXCLUSION_WARNINGS[decision];
      if (reason !== undefined) this.#excluded.set(topic, decision);
      if (reason !== undefined && !known.has(topic)) this.#context.logger.warn({ topic }, reason);
      return decision === 'copied';
    });
  }

  /**
   * Describes topics, and omits those that were just deleted. Any other error fails the whole refresh, because an
   * incomplete result would remove partitions from their tasks.
   */
  #describe(admin: Admin, topics: readonly string[]): Promise<TopicDescription[]> {
    return collectResults(admin.describeTopics(topics, this.#limits), (error) => {
      if (error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
    });
  }

  /** Creates remote topics, and adds their partition counts to `counts`. */
  async #create(topics: readonly TopicDescription[], counts: Map<string, number>): Promise<void> {
    if (topics.length === 0) return;
    const { settings, logger } = this.#context;
    const initial = await this.#configs.initialOf(topics.map(({ name }) => name));
    const replicas =
      settings['replication.factor'] ??
      Math.min(DEFAULT_REPLICAS, (await this.#target.describeCluster(this.#limits)).nodes.length);

    // Skip topics whose configuration could not be read. With default settings, the remote topic of a compacted topic
    // would lose records to retention.
    const wanted = topics
      .filter(({ name }) => initial.has(name))
      .map(({ name, partitions }) => ({
        name: this.#policy.remote(name),
        partitions: partitions.length,
        replicationFactor: replicas > 0 ? replicas : undefined,
        configs: initial.get(name)!,
      }));

    const what =
      'cannot create a remote topic: check replication.factor, config.properties.exclude and the ACLs of the target';
    const created = await collectResults(this.#target.createTopics(wanted, this.#limits), (error) =>
      warn(this.#context, what, error),
    );
    const names = new Set(created.map(({ name }) => name));
    for (const { name, partitions } of wanted.filter((topic) => names.has(topic.name))) {
      counts.set(name, partitions);
      logger.info({ topic: name, partitions }, 'created a remote topic');
    }
  }

  async #addPartitions(topics: readonly TopicDescription[], counts: Map<string, number>): Promise<void> {
    for (const { name, partitions } of topics) {
      const topic = this.#policy.remote(name);
      const total = partitions.length;
      await this.#target.createPartitions({ topic, total }, this.#limits).then(
        () => counts.set(topic, total),
        (error: unknown) => warn(this.#context, 'cannot add partitions to a remote topic', error),
      );
    }
  }
}
