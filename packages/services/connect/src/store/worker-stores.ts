/** Opens a worker's config, status and offset stores, and notifies a listener of new records. */

import type { Kafka } from '@skarab/client';
import type { Properties } from '@skarab/connector';
import { clientProperties } from '../core/client-properties.ts';
import { type ConfigCommand, ConfigState } from '../core/config-state.ts';
import { explainReplicationFactorError } from '../core/connect-error.ts';
import type { Job } from '../core/job.ts';
import { StatusTable } from '../core/status-table.ts';
import { OffsetTable } from '../core/stored-offsets.ts';
import type { JobSpec } from '../job/job-contract.ts';
import { createKafka, type WorkerContext } from '../job/worker-context.ts';
import type { WorkerSettings } from '../worker-settings.ts';
import type { ConfigCipher } from './config-cipher.ts';
import { ConnectorOffsets, type OffsetStore, type OwnOffsetStore } from './connector-offsets.ts';
import { FileLog } from './file-log.ts';
import { internalTopic, type TopicKind } from './internal-topics.ts';
import { type ApplyRecord, KafkaLog, MemoryLog, type RecordLog, type TopicSpec } from './record-log.ts';
import { StatusStore } from './status-store.ts';

export interface StoreListener {
  onConfig(command: ConfigCommand | undefined): void;
  onStatus(job: Job): void;
}

export interface StoreOptions extends WorkerContext {
  readonly kafka: Kafka;
  readonly settings: WorkerSettings;
  readonly properties: Properties;
  /** Encrypts secrets in the config topic. It is undefined for a standalone worker, which has no such topic. */
  readonly cipher: ConfigCipher | undefined;
  /** The offsets file. Setting it makes the worker standalone. */
  readonly offsetFile: string | undefined;
  /** Called if one of the internal topics can no longer be read. */
  readonly fail: (error: Error) => void;
}

/** The worker logs a warning if Kafka's first response takes longer than this. */
const SLOW_START_MS = 3000;

export class WorkerStores {
  readonly config = new ConfigState();
  /**
   * Receives new records. It is set only after the existing records have been read, so that old restart requests are
   * not executed again.
   */
  listener: StoreListener | undefined;
  configLog!: RecordLog;
  statuses!: StatusStore;
  clusterId = '';
  readonly #options: StoreOptions;
  readonly #closers: (() => Promise<void>)[] = [];
  #offsets!: OffsetStore;
  #isClosed = false;

  constructor(options: StoreOptions) {
    this.#options = options;
  }

  get cipher(): ConfigCipher | undefined {
    return this.#options.cipher;
  }

  /**
   * Creates the topics that are missing, and reads the configurations and states.
   *
   * @throws AdminError
   * @throws StateError
   */
  async open(): Promise<void> {
    const { kafka, clock, logger, offsetFile } = this.#options;
    const statusTable = new StatusTable();
    const table = new OffsetTable();
    const admin = kafka.admin();
    this.#closers.push(() => admin.close());
    const slow = clock.after(SLOW_START_MS, () =>
      logger.warn({}, 'Kafka does not respond yet: check bootstrap.servers and the credentials'),
    );
    this.clusterId = (await admin.describeCluster().finally(() => slow.cancel())).clusterId;

    const applyConfig: ApplyRecord = (key, value, offset) => {
      const command = this.config.apply(key, this.cipher?.decrypt(key, value) ?? value, offset);
      this.listener?.onConfig(command);
    };

    const applyStatus: ApplyRecord = (key, value) => {
      const job = statusTable.apply(key, value);
      if (job !== undefined) this.listener?.onStatus(job);
    };

    const open = async (kind: TopicKind, apply: ApplyRecord): Promise<RecordLog> => {
      if (offsetFile !== undefined) return kind === 'offset' ? FileLog.open(offsetFile, table) : new MemoryLog(apply);
      const opened = await KafkaLog.open(this.#topic(kind), { kafka, admin, clock, logger }, apply).catch(
        explainReplicationFactorError(`${kind}.storage.replication.factor`),
      );
      this.#closers.unshift(() => opened.close());
      opened.log.failed.catch((error: Error) => this.#isClosed || this.#options.fail(error));
      // Read only to the last stable offset here. A dead leader's open transaction ends only when the next leader
      // fences it. This worker may be the next leader, so it must not wait for the transaction.
      if (kind !== 'offset') await opened.readToEnd('read_committed');
      return opened;
    };

    const opening = [
      open('config', applyConfig),
      open('status', applyStatus),
      open('offset', (key, value) => table.apply(key, value)),
    ] as const;
    await Promise.allSettled(opening);

    const [configLog, statusLog, log] = await Promise.all(opening);
    this.configLog = configLog;
    this.statuses = new StatusStore(statusTable, statusLog, clock, logger);
    this.#offsets = { table, log };
  }

  /**
   * Waits until the config topic has been read up to `offset`. Returns false if there is no progress for
   * `worker.sync.timeout.ms`.
   */
  async reachesConfig(offset: number): Promise<boolean> {
    const { configLog } = this;
    return !(configLog instanceof KafkaLog) || configLog.log.reaches(0, offset, this.#options.settings.syncTimeoutMs);
  }

  /**
   * Returns the offset store of a source connector. The caller must close it.
   *
   * @throws ConfigError
   */
  offsetsOf(spec: JobSpec): ConnectorOffsets {
    const { job, config, worker } = spec;
    const shared = worker.cluster?.offsetTopic;
    const topic = config['offsets.storage.topic']?.trim();
    const servers = clientProperties('producer', config, worker)['bootstrap.servers'];
    const isElsewhere = servers !== worker.properties['bootstrap.servers'];
    // With exactly-once, a connector that produces to another cluster needs an offsets topic there, because a
    // transaction cannot span clusters.
    const hasOwn =
      topic === undefined ? isElsewhere && worker.settings.exactlyOnce === 'enabled' : isElsewhere || topic !== shared;
    const openOwn = shared !== undefined && hasOwn ? () => this.#openOwn(topic ?? shared, spec) : undefined;
    return new ConnectorOffsets(job.connector, this.#offsets, openOwn, this.#options.logger);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.statuses?.close();
    await Promise.all(this.#closers.map((close) => close()));
  }

  #topic(kind: TopicKind): TopicSpec {
    return internalTopic(kind, this.#options.settings, this.#options.properties);
  }

  /** Opens a connector's own offsets topic, with the connector's client overrides and credentials. */
  async #openOwn(name: string, { config, worker }: JobSpec): Promise<OwnOffsetStore> {
    const { clock, logger } = this.#options;
    const kafkaFor = (kind: 'admin' | 'consumer' | 'producer') =>
      createKafka(this.#options, clientProperties(kind, config, worker));
    const kafka = kafkaFor('consumer');
    const producer = kafkaFor('producer').producer();
    const admin = kafkaFor('admin').admin();
    const closeClients = () => Promise.allSettled([admin.close(), producer.close({ timeoutMs: 0 })]);
    const table = new OffsetTable();
    const apply: ApplyRecord = (key, value) => table.apply(key, value);

    const read = await KafkaLog.open({ ...this.#topic('offset'), name }, { kafka, admin, clock, logger }, apply).catch(
      async (error: unknown) => {
        await closeClients();
        throw error;
      },
    );
    const close = async (): Promise<void> => void (await Promise.all([read.close(), closeClients()]));
    const append: RecordLog['append'] = async (records) =>
      void (await Promise.all(records.map(([key, value]) => producer.send({ topic: name, key, value }))));

    return {
      table,
      log: { append, readToEnd: () => read.readToEnd(), close },
      close,
      get isUsable() {
        return read.log.isUsable;
      },
    };
  }
}
