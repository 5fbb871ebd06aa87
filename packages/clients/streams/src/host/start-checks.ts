/**
 * Checks, before any task runs, that the group's offsets and the internal topics still belong together.
 *
 * Suppose that the offsets have expired, and the changelog of a count remains. The task before the repartition has no
 * state and would notice nothing. It would send its whole input again before the counting task had even been restored.
 * So these checks concern the whole application, and every member makes them.
 */
import { backoffMs, KafkaError, partitionName, sleep } from '@skarab/base';
import type { TopicPartition } from '@skarab/client';
import type { ClientContext, CommittedPosition } from '@skarab/client/internal';
import { ChangelogStamps } from '../core/runtime/changelog-stamps.ts';
import { findChangelogInputs } from '../core/topology/changelog-inputs.ts';
import { inputsOf, type Plan, type StorePlan, type Subtopology, type TopicConfigs } from '../core/topology/plan.ts';
import type { ChangelogGuard } from './changelog-guard.ts';
import type { GroupSession } from './group-session.ts';
import type { InputReader } from './input-reader.ts';
import type { StreamsTelemetry } from './streams-telemetry.ts';
import type { TopicInspector } from './topic-inspector.ts';

interface CheckDependencies {
  readonly plan: Plan;
  readonly context: ClientContext;
  readonly telemetry: StreamsTelemetry;
  readonly inputs: InputReader;
  readonly group: GroupSession;
  readonly topics: TopicInspector;
}

type GroupOffset = TopicPartition & CommittedPosition;

const TIMEOUT_MS = 5000;
/** A shorter retention than this is only reported. Renewing windows that often would keep their task busy. */
const MIN_RETENTION_MS = 600_000;
const REPARTITION_NAME = /-repartition$|-subscription-(registration|response)(-\d+)?-topic$/i;

export class StartChecks {
  /** It is set once `passed` has resolved. */
  stamps!: ChangelogStamps;
  /** Resolves once the checks have passed. Otherwise it stays pending, and `run` rejects. */
  readonly passed: Promise<void>;
  readonly #dependencies: CheckDependencies;
  readonly #guard: ChangelogGuard;
  readonly #signal: AbortSignal;
  readonly #passing = Promise.withResolvers<void>();
  readonly #retentions = new Map<string, number>();
  #draining: Promise<void> | undefined;

  /** `signal` aborts when the member ends. */
  constructor(dependencies: CheckDependencies, guard: ChangelogGuard, signal: AbortSignal) {
    this.#dependencies = dependencies;
    this.#guard = guard;
    this.#signal = signal;
    this.passed = this.#passing.promise;
  }

  /**
   * Makes the checks, and then watches the changelogs. Call it once the group has created the internal topics.
   *
   * @throws KafkaError
   * @throws the signal's abort reason.
   */
  async run(): Promise<void> {
    const { context, telemetry } = this.#dependencies;
    for (let failures = 0; ; failures++) {
      try {
        await this.#check();
        break;
      } catch (error) {
        this.#signal.throwIfAborted();
        if (!(error instanceof KafkaError && error.retriable)) throw error;
        // A broker may take a moment to learn of a topic that has just been created.
        if (failures > 1)
          telemetry.report({ type: 'waiting', message: `cannot check the state yet: ${error.message}` });
      }
      await sleep(context.clock, backoffMs(context.cluster.settings.retry, failures), this.#signal);
    }

    this.#passing.resolve();
    await this.#guard.watch(context.clock, this.#signal);
  }

  /** The `retention.ms` of a store's changelog at the start, or Infinity if it deletes nothing by age. */
  retentionOf({ changelog, changelogConfigs }: StorePlan): number {
    const wantedMs = limitOf(changelogConfigs!, 'retention.ms');
    return Math.max(this.#retentions.get(changelog!) ?? wantedMs, Math.min(wantedMs, MIN_RETENTION_MS));
  }

  /**
   * Checks that no records are left in the repartition topics of an earlier topology. Call it before an active task
   * starts, because that topology keeps running until then in a classic group.
   *
   * @throws KafkaError with the code REPARTITION_NOT_DRAINED, or a retriable one.
   */
  checkDrained(): Promise<void> {
    this.#draining ??= this.#checkDrained().finally(() => {
      this.#draining = undefined;
    });
    return this.#draining;
  }

  async #check(): Promise<void> {
    const { plan } = this.#dependencies;
    const changelogs = [...findChangelogInputs(plan).keys()];
    this.stamps = new ChangelogStamps(plan, await this.#guard.verify(changelogs));
    if (changelogs.length === 0) return;

    const [offsets] = await Promise.all([this.#fetchOffsets(), this.#checkConfigs()]);
    for (const subtopology of plan.subtopologies) {
      this.#checkStamps(subtopology, offsets);
      for (const topic of subtopology.sourceTopics) await this.#checkOffsets(subtopology, topic, offsets);
      await this.#checkRepartitions(subtopology, offsets);
    }
  }

  async #fetchOffsets(): Promise<GroupOffset[]> {
    const found = await this.#dependencies.group.lastCommitted('all', { timeoutMs: TIMEOUT_MS, signal: this.#signal });
    return [...found].map(([name, position]) => {
      const at = name.lastIndexOf('-');
      return { topic: name.slice(0, at), partition: Number(name.slice(at + 1)), ...position };
    });
  }

  async #checkConfigs(): Promise<void> {
    const { plan, topics, telemetry } = this.#dependencies;
    const stores = plan.subtopologies.flatMap((one) => one.stores).filter((one) => one.changelogConfigs !== undefined);
    const all = await topics.configsOf(stores.map(({ changelog }) => changelog!));

    for (const [index, { changelog, changelogConfigs: wanted }] of stores.entries()) {
      const found = all[index];
      if (found === undefined) continue;
      const retentionMs = limitOf(found, 'retention.ms');
      const wantedMs = limitOf(wanted!, 'retention.ms');
      const isSized = limitOf(found, 'retention.bytes') < limitOf(wanted!, 'retention.bytes');
      this.#retentions.set(changelog!, retentionMs);
      if (!isSized && retentionMs >= wantedMs) continue;

      if (!deletes(wanted!))
        telemetry.failCheck(
          'CHANGELOG_NOT_COMPACTED',
          `${changelog} has cleanup.policy=${found['cleanup.policy']}, so its retention deletes state`,
          'set its cleanup.policy to compact',
        );
      else if (isSized || wanted!['retention.ms'] !== undefined) {
        const [name, value] = isSized ? ['retention.bytes', -1] : ['retention.ms', wanted!['retention.ms']];
        const text = `${changelog} has ${name}=${found[name]}, so a restore may lack windows that are still open`;
        telemetry.warn('CHANGELOG_RETENTION_TOO_SHORT', `${text} (set it to ${value})`);
      }
    }
  }

  #checkStamps(subtopology: Subtopology, offsets: readonly GroupOffset[]): void {
    const { id } = subtopology;
    const inputs = inputsOf(subtopology);
    const stale = offsets.find(
      ({ topic, offset, metadata }) =>
        inputs.includes(topic) && offset > 0 && this.stamps.compare(id, metadata) === 'replaced',
    );
    if (stale === undefined) return;
    this.#dependencies.telemetry.failCheck(
      'CHANGELOG_DELETED',
      `${this.stamps.changelogsOf(id).join(' or ')} was deleted, but the offsets of ${stale.topic} were not reset, so the state lacks its earlier records`,
      'reset the application with all its inputs',
    );
  }

  /**
   * An input without offsets may also be new in the topology, so this fails only if nothing else explains the state.
   */
  async #checkOffsets(
    { id, sourceTopics }: Subtopology,
    topic: string,
    offsets: readonly GroupOffset[],
  ): Promise<void> {
    const { plan } = this.#dependencies;
    if (offsets.some((one) => one.topic === topic)) return;

    // A task commits all its inputs together, so the stamp of one shows that the others had offsets, too.
    const hadOffsets = offsets.some(
      (one) =>
        one.partition === 0 && sourceTopics.includes(one.topic) && this.stamps.compare(id, one.metadata) === 'same',
    );
    const current = plan.subtopologies.flatMap(inputsOf);
    const others = offsets.map((one) => one.topic).filter((name) => !this.#isRepartition(name));
    const changelogs = [...findChangelogInputs(plan)]
      .filter(([, feeding]) => feeding.includes(topic))
      .filter(([, feeding]) => hadOffsets || !others.some((name) => feeding.includes(name) || !current.includes(name)))
      .map(([name]) => name);
    await this.#checkUnread(topic, changelogs);
  }

  /** After all offsets were lost, a user may have set only those of the inputs. Such offsets have no metadata. */
  async #checkRepartitions(subtopology: Subtopology, offsets: readonly GroupOffset[]): Promise<void> {
    if (offsets.length === 0 || offsets.some(({ metadata }) => metadata !== '')) return;
    for (const topic of inputsOf(subtopology))
      if (this.#isRepartition(topic) && !offsets.some((one) => one.topic === topic))
        await this.#checkUnread(topic, this.stamps.changelogsOf(subtopology.id));
  }

  /** Fails if a topic without offsets has records, and the changelogs that it feeds have state. */
  async #checkUnread(topic: string, changelogs: readonly string[]): Promise<void> {
    const { topics, inputs, group, telemetry } = this.#dependencies;
    const signal = this.#signal;
    if (changelogs.length === 0) return;

    const described = await topics.describeAll([topic, ...changelogs]);
    const { partitions } = described.get(topic)!;
    const [firsts, ends] = await Promise.all([
      inputs.reader.offsetsAt('earliest', partitions, { signal }),
      inputs.reader.offsetsAt('latest', partitions, { signal }, 'read_uncommitted'),
    ]);
    if (firsts.every((first, index) => first >= ends[index]!)) return;

    const logs = changelogs.flatMap((name) => described.get(name)!.partitions);
    const state = await topics.findRecords(logs, signal);
    // Another member may have made its first commit meanwhile.
    if (state === undefined || (await group.committed(partitions, signal, TIMEOUT_MS)).size > 0) return;
    telemetry.failCheck(
      'OFFSETS_LOST',
      `the group has no offsets for ${topic}, although ${state.topic} has state, so records would be counted twice or skipped`,
      'they were deleted or have expired, or the topic was recreated: set them with kafka-consumer-groups.sh --reset-offsets, or reset the application',
    );
  }

  async #checkDrained(): Promise<void> {
    const { plan, topics, group, telemetry } = this.#dependencies;
    const signal = this.#signal;
    const current = plan.subtopologies.flatMap(inputsOf);
    const names = new Set((await this.#fetchOffsets()).map(({ topic }) => topic));
    const former = await topics.describe(
      [...names].filter((one) => this.#isRepartition(one) && !current.includes(one)),
    );
    if (former.size === 0) return;

    const partitions = [...former.values()].flatMap((one) => one.partitions);
    const committed = await group.committed(partitions, signal);
    const rests = partitions.map((place) => ({ ...place, offset: committed.get(partitionName(place))?.offset }));
    const left = await topics.findRecords(rests, signal);
    if (left === undefined) return;
    telemetry.failCheck(
      'REPARTITION_NOT_DRAINED',
      `${partitionName(left)} has unprocessed records, and the topology no longer reads that topic`,
      'pause the producers and run the earlier topology until it has no lag, or delete the topic',
    );
  }

  #isRepartition(topic: string): boolean {
    return topic.startsWith(`${this.#dependencies.plan.applicationId}-`) && REPARTITION_NAME.test(topic);
  }
}

const deletes = (configs: TopicConfigs): boolean => configs['cleanup.policy']?.includes('delete') === true;

/** Returns a limit of a topic's retention, or Infinity if there is none. */
function limitOf(configs: TopicConfigs, name: 'retention.ms' | 'retention.bytes'): number {
  const limit = Number(configs[name] ?? -1);
  return deletes(configs) && limit >= 0 ? limit : Number.POSITIVE_INFINITY;
}
