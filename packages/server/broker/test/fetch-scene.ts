/** The fetch handler of broker 1 with in-memory replicas of one topic, and clients that keep a session with it. */
import { seededRandom, toBytes } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { type FetchPosition, FetchSessionHandler } from '@skarab/connections';
import { LogHost, openPartitionLogNow } from '@skarab/log';
import type { PartitionRegistration } from '@skarab/metadata';
import { ErrorCode, type FetchResponse, newFetchRequest } from '@skarab/protocol';
import { buildBatch, iterateBatches } from '@skarab/records';
import { MemoryStorage } from '@skarab/storage';
import type { RequestContext } from '../src/dispatch/request-context.ts';
import { FetchSessionCache } from '../src/fetch/fetch-session-cache.ts';
import { fetchHandler } from '../src/handlers/01-fetch.ts';
import type { MetadataCache } from '../src/metadata/metadata-cache.ts';
import type { ClientQuotas } from '../src/quota/client-quotas.ts';
import { Partition } from '../src/replica/partition.ts';
import { Purgatory } from '../src/replica/purgatory.ts';
import { ReplicaSet } from '../src/replica/replica-set.ts';
import type { ReplicationEnvironment } from '../src/replica/replication-environment.ts';
import { ReplicationQuota } from '../src/replica/replication-quota.ts';

export const TOPIC = 't';
export const LAG_TIME_MS = 1000;
const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ';
const REGISTRATION: PartitionRegistration = {
  replicas: [1, 2, 3],
  directories: [],
  isr: [1, 2, 3],
  removingReplicas: [],
  addingReplicas: [],
  elr: [],
  lastKnownElr: [],
  leader: 1,
  leaderRecoveryState: 0,
  leaderEpoch: 1,
  partitionEpoch: 1,
};

export class FetchScene {
  readonly clock = new ManualClock(0);
  readonly partitions: Partition[] = [];
  readonly quota = new ReplicationQuota(1, { count: 2, sizeMs: 500 });
  readonly sessions = new FetchSessionCache(10, seededRandom(1));
  readonly image = { acls: { mayRead: true } };
  readonly handler: ReturnType<typeof fetchHandler>;
  /** The responses and ISR changes so far. */
  readonly events: string[] = [];

  constructor(count: number) {
    const { clock, partitions, quota, sessions, image } = this;
    const host = new LogHost({ storage: new MemoryStorage(), clock, random: seededRandom(1), tailCacheBytes: 0 });
    host.listener = {
      onAppended: ({ topicPartition }) => partitions[topicPartition.partition]!.onWritten(),
      onTrimmed: ({ partition }) => partitions[partition]?.watchers.onChanged(),
    };
    const environment: ReplicationEnvironment = {
      nodeId: 1,
      brokerEpoch: () => 1,
      aliveBrokerEpoch: () => 1,
      isShuttingDown: () => false,
      lagTimeMaxMs: () => LAG_TIME_MS,
      monotonicMs: () => clock.monotonicMs(),
      persistLogStart: () => Promise.resolve(),
      proposeIsr: ({ partition, isr }) =>
        clock.soon(() => this.register(partition, { isr: isr.map(({ brokerId }) => brokerId) })),
      onIsrUpdate: () => {},
    };

    const replicas = new ReplicaSet();
    for (let partition = 0; partition < count; partition++) {
      const log = openPartitionLogNow(host, `/data/${TOPIC}-${partition}`);
      partitions.push(
        new Partition(environment, { topic: TOPIC, topicId: TOPIC_ID, partition, registration: REGISTRATION }, log, 1),
      );
      replicas.put(partitions[partition]!);
    }

    const topic = () => ({ name: TOPIC, partitions });
    this.handler = fetchHandler({
      metadata: { image, topic, topicById: topic } as unknown as MetadataCache,
      replicas,
      purgatory: new Purgatory(clock),
      sessions,
      clock,
      nodeId: 1,
      selectReplica: undefined,
      quota,
      quotas: { isEnabled: false } as ClientQuotas,
      maxBytes: () => 1 << 20,
      remoteWaitMs: () => 0,
    });
  }

  /** How often a partition has been read. */
  get reads(): number {
    return this.partitions.reduce((sum, { traffic }) => sum + traffic.fetchRequests, 0);
  }

  append(index: number): void {
    this.partitions[index]!.append(buildBatch({ records: [{ key: null, value: null, timestamp: 1 }] }), 1, 'client');
  }

  register(index: number, change: Partial<PartitionRegistration>): void {
    const partition = this.partitions[index]!;
    const { registration } = partition;
    partition.applyRegistration({ ...registration, ...change, partitionEpoch: registration.partitionEpoch + 1 });
    this.events.push(`partition ${index}: ${JSON.stringify(change)}`);
  }

  /** Runs all work that needs no time to pass. */
  async settle(): Promise<void> {
    for (let turn = 0; turn < 20; turn++) await Promise.resolve(this.clock.runSoon());
  }
}

export class SessionClient {
  readonly #scene: FetchScene;
  readonly #replicaId: number;
  readonly #session = new FetchSessionHandler();
  readonly #changes = new Map<string, FetchPosition | undefined>();
  #isBusy = false;

  /** `replicaId` is -1 for a consumer. */
  constructor(scene: FetchScene, replicaId: number) {
    this.#scene = scene;
    this.#replicaId = replicaId;
    for (const { index } of scene.partitions) this.seek(index, 0);
  }

  seek(partition: number, fetchOffset: number): void {
    const {
      leaderEpoch: currentLeaderEpoch,
      log: { logStartOffset },
    } = this.#scene.partitions[partition]!;
    const limits = { maxBytes: 1000, lastFetchedEpoch: -1 };
    this.#changes.set(String(partition), {
      topicId: TOPIC_ID,
      partition,
      fetchOffset,
      currentLeaderEpoch,
      logStartOffset,
      ...limits,
    });
  }

  forget(partition: number): void {
    this.#changes.set(String(partition), undefined);
  }

  /** Does nothing while another fetch is in flight. */
  async fetch(limits: { maxWaitMs: number; minBytes: number; maxBytes: number }): Promise<void> {
    const { handler, image } = this.#scene;
    const session = this.#isBusy ? undefined : this.#session.next(this.#changes);
    if (session === undefined) return;
    this.#changes.clear();

    const context = { apiVersion: 15, isAuthorized: () => image.acls.mayRead, isAuthorizedForCluster: () => true };
    const request = newFetchRequest({
      ...session,
      ...limits,
      replicaState: { replicaId: this.#replicaId, replicaEpoch: 1n },
    });
    this.#isBusy = true;
    this.#onResponse((await handler.handle(context as unknown as RequestContext, request)) as FetchResponse);
    this.#isBusy = false;
  }

  #onResponse({ errorCode, sessionId, responses }: FetchResponse): void {
    this.#session.onResponse(errorCode, sessionId);
    const results = responses
      .flatMap(({ partitions }) => partitions)
      .map((data) => {
        const { partitionIndex: index, highWatermark, logStartOffset } = data;
        const next = [...iterateBatches(toBytes(data.records!))].at(-1)?.nextOffset;
        const offset =
          data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE ? this.#scene.partitions[index]!.log.logStartOffset : next;
        this.seek(index, offset ?? this.#session.positionOf(String(index))!.fetchOffset);
        return [index, data.errorCode, logStartOffset, highWatermark, next].join('/');
      });
    this.#scene.events.push(`client ${this.#replicaId}: ${errorCode} ${results.join(' ')}`);
  }
}
