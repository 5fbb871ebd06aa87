/** Reads, alters and resets the offsets of a connector. Source: KIP-875. */
import { messageOf, partitionName, sleep } from '@skarab/base';
import type { Admin } from '@skarab/client';
import type { SinkOffsetChange, SourceKey, SourceOffsetChange } from '@skarab/connector';
import { clientProperties, groupOfSink } from '../core/client-properties.ts';
import type { StringRecord } from '../core/config-records.ts';
import type { ConnectorState } from '../core/config-state.ts';
import { ConnectError, codeOf, WrongWorkerError } from '../core/connect-error.ts';
import { connectorJob, transactionalIdOf } from '../core/job.ts';
import { CONNECTOR_TYPES } from '../core/plugin-catalogue.ts';
import { createRedactor } from '../core/secrets.ts';
import { changeRecords, positionsIn } from '../core/stored-offsets.ts';
import type { JobSpec, OffsetChanges } from '../job/job-contract.ts';
import { createKafka } from '../job/worker-context.ts';
import type { Leader } from './leader.ts';
import type { Supervisor } from './supervisor.ts';
import type { WorkerDependencies } from './worker-dependencies.ts';

/** The offset of one partition. For a sink, it uses the fields `kafka_topic`, `kafka_partition` and `kafka_offset`. */
export interface ConnectorOffset {
  /** The source partition, or for a sink the topic and partition. */
  readonly partition: SourceKey;
  /** The offset. In an alter request, null deletes it. */
  readonly offset: SourceKey | null;
}

const HAS_MEMBERS = /^(UNKNOWN_MEMBER_ID|NON_EMPTY_GROUP|GROUP_SUBSCRIBED_TO_TOPIC)$/;
const ZOMBIES =
  '. The group still has members, such as zombie sink tasks that have not stopped. Repeat the request later, or restart their workers.';
const STOP_CHECKS = 400;
const STOP_CHECK_MS = 25;

export class OffsetAdmin {
  readonly #dependencies: WorkerDependencies;
  readonly #leader: Leader;
  readonly #supervisor: Supervisor;

  constructor(dependencies: WorkerDependencies, leader: Leader, supervisor: Supervisor) {
    this.#dependencies = dependencies;
    this.#leader = leader;
    this.#supervisor = supervisor;
  }

  async read(name: string): Promise<ConnectorOffset[]> {
    return this.#with(this.#leader.existing(name), async (spec, isSink) => {
      if (isSink) {
        await using admin = this.#createAdmin(spec);
        const { offsets } = await admin.listGroupOffsets(groupOfSink(name, spec.config, spec.worker));
        return offsets.map(({ topic, partition, offset }) => {
          return { partition: { kafka_partition: partition, kafka_topic: topic }, offset: { kafka_offset: offset } };
        });
      }
      const offsets = this.#dependencies.stores.offsetsOf(spec);
      const stored = await offsets.read().finally(() => offsets.close());
      return positionsIn(stored).map(({ sourcePartition, sourceOffset }) => ({
        partition: sourcePartition,
        offset: sourceOffset,
      }));
    });
  }

  /** Alters offsets, or resets all of them if `changes` is undefined. Returns the message for the user. */
  change(name: string, changes: readonly ConnectorOffset[] | undefined): Promise<string> {
    return this.#leader.forConnector(name, async () => {
      const connector = await this.#leader.change(async () => this.#leader.existing(name));
      if (connector.target !== 'STOPPED' || connector.tasks.length > 0)
        throw new ConnectError(
          400,
          'Connectors must be in the STOPPED state before their offsets can be modified. This can be done for the specified connector by ' +
            `issuing a 'PUT' request to the '/connectors/${name}/stop' endpoint`,
        );

      await this.#untilStopped(connector);
      const isConfirmed = await this.#with(connector, async (spec, isSink) => {
        const check = (all: OffsetChanges) =>
          this.#dependencies.hosts.callOnce(name, connector.config, (host) => host.checkOffsets(all));
        if (isSink) return this.#changeSink(spec, changes?.map(parseSinkChange), check);
        if (this.#dependencies.settings.exactlyOnce === 'enabled') await this.#leader.fence(name);
        return this.#changeSource(spec, changes, check);
      });

      const done = changes === undefined ? 'reset' : 'altered';
      return isConfirmed
        ? `The offsets for this connector have been ${done} successfully`
        : `The Connect framework-managed offsets for this connector have been ${done} successfully. However, if this connector manages ` +
            `offsets externally, they will need to be manually ${done} in the system that the connector uses.`;
    });
  }

  /**
   * Waits until the connector's tasks have stopped on all workers, because a task's final commit would overwrite the
   * change. The tasks are known to have stopped once the rebalance has finished.
   */
  async #untilStopped({ tasksRevision }: ConnectorState): Promise<void> {
    const { membership, clock } = this.#dependencies;
    for (let checks = 0; membership.offset < tasksRevision; checks++) {
      if (checks === STOP_CHECKS) throw new WrongWorkerError(undefined);
      await sleep(clock, STOP_CHECK_MS);
    }
    await this.#supervisor.settle();
  }

  async #with<Result>(
    { name, config }: ConnectorState,
    work: (spec: JobSpec, isSink: boolean) => Promise<Result>,
  ): Promise<Result> {
    const { hosts } = this.#dependencies;
    const spec = hosts.createJobSpec(connectorJob(name), config);
    try {
      const entry = hosts.workerContext.plugins.require(
        'connector.class',
        spec.config['connector.class'] ?? '',
        CONNECTOR_TYPES,
      );
      return await work(spec, entry.types.includes('sink'));
    } catch (error) {
      if (error instanceof ConnectError) throw error;
      const advice = HAS_MEMBERS.test(codeOf(error) ?? '') ? ZOMBIES : '';
      throw new ConnectError(500, createRedactor(spec.secrets)(messageOf(error)) + advice);
    }
  }

  #createAdmin({ config, worker }: JobSpec): Admin {
    return createKafka(this.#dependencies.hosts.workerContext, clientProperties('admin', config, worker)).admin();
  }

  async #changeSink(
    spec: JobSpec,
    changes: readonly SinkOffsetChange[] | undefined,
    check: (changes: OffsetChanges) => Promise<boolean>,
  ): Promise<boolean> {
    const group = groupOfSink(spec.job.connector, spec.config, spec.worker);
    await using admin = this.#createAdmin(spec);
    if (changes === undefined) {
      const { offsets } = await admin.listGroupOffsets(group);
      const isConfirmed = await check(offsets.map(({ topic, partition }) => ({ topic, partition, offset: null })));
      await admin.deleteGroups(group).catch(unlessMissing);
      return isConfirmed;
    }

    const isConfirmed = await check(changes);
    const { offsets } = await admin.listGroupOffsets(group);
    const committed = new Map(offsets.map((one) => [partitionName(one), one]));
    const altered = changes.flatMap(({ topic, partition, offset }) => {
      if (offset === null) return [];
      // A task's metadata describes the records before its offset, so it stays true unless the offset moves back.
      const old = committed.get(partitionName({ topic, partition }));
      return { topic, partition, offset, ...(old?.metadata && offset >= old.offset && { metadata: old.metadata }) };
    });
    const deleted = changes.flatMap(({ topic, partition, offset }) => (offset === null ? [{ topic, partition }] : []));
    if (altered.length > 0) await admin.alterGroupOffsets(group, altered);
    if (deleted.length > 0) await admin.deleteGroupOffsets(group, deleted).catch(unlessMissing);
    return isConfirmed;
  }

  async #changeSource(
    spec: JobSpec,
    given: readonly ConnectorOffset[] | undefined,
    check: (changes: OffsetChanges) => Promise<boolean>,
  ): Promise<boolean> {
    const offsets = this.#dependencies.stores.offsetsOf(spec);

    try {
      const stored = await offsets.read();
      const changes: SourceOffsetChange[] =
        given?.map(({ partition, offset }) => ({ sourcePartition: partition, sourceOffset: offset })) ??
        positionsIn(stored).map(({ sourcePartition }) => ({ sourcePartition, sourceOffset: null }));
      const isConfirmed = await check(changes);
      const inTransaction = (records: readonly StringRecord[]): Promise<void> => this.#transact(spec, records);
      const isTransactional = this.#dependencies.settings.exactlyOnce === 'enabled';
      await offsets.write(
        changeRecords(spec.job.connector, stored, changes),
        isTransactional ? inTransaction : undefined,
      );
      return isConfirmed;
    } finally {
      await offsets.close();
    }
  }

  async #transact({ job, config, worker }: JobSpec, records: readonly StringRecord[]): Promise<void> {
    const { hosts, settings } = this.#dependencies;
    const topic = config['offsets.storage.topic']?.trim() ?? settings.offsetTopic;
    const transactionalId = transactionalIdOf(settings.groupId, { connector: job.connector, task: 0 });
    await using producer = createKafka(hosts.workerContext, clientProperties('producer', config, worker)).producer({
      transactionalId,
    });
    await producer.transaction(async (transaction) => {
      for (const [key, value] of records) if (!transaction.write({ topic, key, value })) await transaction.drained();
    });
  }
}

function unlessMissing(error: unknown): void {
  if (codeOf(error) !== 'GROUP_ID_NOT_FOUND') throw error;
}

/**
 * Parses and validates an offset change for a sink connector.
 *
 * @throws ConnectError 400.
 */
function parseSinkChange({ partition: given, offset }: ConnectorOffset): SinkOffsetChange {
  const badRequest = (message: string): never => {
    throw new ConnectError(400, message);
  };

  const count = (what: string, value: unknown): number => {
    if (/^\d{1,15}$/.test(String(value))) return Number(value);
    const title = what[0]!.toUpperCase() + what.slice(1);
    return badRequest(
      `Failed to parse the following Kafka ${what} value in the provided offsets: '${value}'. ${title} values for sink connectors need to be integers.`,
    );
  };

  const { kafka_topic: topic, kafka_partition: partition } =
    given ?? badRequest('The partition for a sink connector offset cannot be null or missing');
  if (topic === undefined || partition === undefined)
    badRequest("The partition for a sink connector offset must contain the keys 'kafka_topic' and 'kafka_partition'");

  if (topic === null) badRequest('Kafka topic names must be valid strings and may not be null');
  if (partition === null) badRequest('Kafka partitions must be valid numbers and may not be null');
  if (offset !== null && offset['kafka_offset'] === undefined)
    badRequest("The offset for a sink connector should either be null or contain the key 'kafka_offset'");
  return {
    topic: String(topic),
    partition: count('partition', partition),
    offset: offset && count('offset', offset['kafka_offset']),
  };
}
