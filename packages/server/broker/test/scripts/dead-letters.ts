/** The dead letter queues of share groups (KIP-1191). Each case has its own group, source topic and queue. */
import { ConfigResourceType } from '@skarab/config';
import {
  ApiKey,
  type DescribeConfigsResponse,
  type FetchResponse,
  type FindCoordinatorResponse,
  type InitializeShareGroupStateResponse,
  newDeleteRecordsRequest,
  newDescribeConfigsRequest,
  newFindCoordinatorRequest,
  newIncrementalAlterConfigsRequest,
  newInitializeShareGroupStateRequest,
  newReadShareGroupStateRequest,
  newShareFetchRequest,
  newWriteShareGroupStateRequest,
  type ReadShareGroupStateResponse,
  type ShareFetchResponse,
} from '@skarab/protocol';
import { buildBatch, iterateBatches } from '@skarab/records';
import { T0 } from '../transcript/normalise.ts';
import type { Recorder } from '../transcript/recorder.ts';
import type { Script } from '../transcript/script.ts';
import { batch, fetch, makeTopic, produce } from './messages.ts';

type Configs = Readonly<Record<string, string>>;

const [ACCEPT, RELEASE, REJECT] = [1, 2, 3];
const [ARCHIVING, ARCHIVED] = [3, 4];
const ENABLED = { 'errors.deadletterqueue.group.enable': 'true' };
const COPY = { 'errors.deadletterqueue.copy.record.enable': 'true' };
/** The source partition. Its dead letters go to partition 0 of a queue with two partitions. */
const PARTITION = 2;

function alter(resourceType: number, resourceName: string, texts: Configs, configOperation = 0) {
  const configs = Object.entries(texts).map(([name, value]) => ({ name, value, configOperation }));
  return newIncrementalAlterConfigsRequest({ resources: [{ resourceType, resourceName, configs }] });
}

class Case {
  readonly #r: Recorder;
  readonly #groupId: string;
  readonly #queue: string;
  #topicId = '';
  #epoch = 0;

  constructor(r: Recorder, groupId: string, queue = `dlq.${groupId}`) {
    this.#r = r;
    this.#groupId = groupId;
    this.#queue = queue;
  }

  get #source(): string {
    return `${this.#groupId}-source`;
  }

  /** `queue` has the configurations of the queue, or is null if the queue is not created. */
  async prepare(group: Configs, queue: Configs | null, records: Uint8Array): Promise<this> {
    const r = this.#r;
    const configs = { 'errors.deadletterqueue.topic.name': this.#queue, ...group };
    await r.prepare(ApiKey.INCREMENTAL_ALTER_CONFIGS, 1, alter(ConfigResourceType.GROUP, this.#groupId, configs));
    if (queue !== null) await makeTopic(r, this.#queue, { partitions: 2, configs: queue });
    this.#topicId = await makeTopic(r, this.#source, { partitions: PARTITION + 1 });
    await r.prepare(ApiKey.PRODUCE, 9, produce({ topic: this.#source, partition: PARTITION, records }));

    await r.prepare<FindCoordinatorResponse>(
      ApiKey.FIND_COORDINATOR,
      6,
      newFindCoordinatorRequest({ keyType: 2, coordinatorKeys: [`${this.#groupId}:${this.#topicId}:${PARTITION}`] }),
      ({ coordinators }) => coordinators[0]?.errorCode === 0,
    );
    await r.prepare<InitializeShareGroupStateResponse>(
      ApiKey.INITIALIZE_SHARE_GROUP_STATE,
      0,
      newInitializeShareGroupStateRequest(this.#of({ stateEpoch: 1, startOffset: 0n })),
      ({ results }) => results[0]?.partitions[0]?.errorCode === 0,
    );
    return this;
  }

  /** Acquires the available records. */
  async acquire(): Promise<void> {
    await this.#fetch([], { maxRecords: 100, maxWaitMs: 30_000 });
  }

  async acknowledge(firstOffset: number, types: number[]): Promise<void> {
    const range = { firstOffset: BigInt(firstOffset), lastOffset: BigInt(firstOffset + types.length - 1) };
    await this.#fetch([{ ...range, acknowledgeTypes: types }], { maxRecords: 0, maxWaitMs: 0 });
  }

  async deleteBefore(offset: bigint): Promise<void> {
    const topics = [{ name: this.#source, partitions: [{ partitionIndex: PARTITION, offset }] }];
    await this.#r.prepare(ApiKey.DELETE_RECORDS, 2, newDeleteRecordsRequest({ topics, timeoutMs: 10_000 }));
  }

  /** Leaves offsets in state ARCHIVING, as a leader does that fails. */
  async persistArchiving(firstOffset: bigint, lastOffset: bigint, deliveryCount: number): Promise<void> {
    const stateBatches = [{ firstOffset, lastOffset, deliveryState: ARCHIVING, deliveryCount }];
    const data = { stateEpoch: 1, leaderEpoch: 0, startOffset: 0n, deliveryCompleteCount: 0, stateBatches };
    await this.#r.prepare(ApiKey.WRITE_SHARE_GROUP_STATE, 1, newWriteShareGroupStateRequest(this.#of(data)));
  }

  /** Waits until `offset` is archived and no record is ARCHIVING. Then records the content of the queue. */
  async record(title: string, offset: bigint): Promise<void> {
    await this.#r.prepare<ReadShareGroupStateResponse>(
      ApiKey.READ_SHARE_GROUP_STATE,
      0,
      newReadShareGroupStateRequest(this.#of({ leaderEpoch: 0 })),
      ({ results }) => {
        const { startOffset, stateBatches } = results[0]!.partitions[0]!;
        const archived = stateBatches.filter(({ deliveryState }) => deliveryState === ARCHIVED);
        const isArchived = startOffset > offset || archived.some(({ lastOffset }) => lastOffset >= offset);
        return isArchived && stateBatches.every(({ deliveryState }) => deliveryState !== ARCHIVING);
      },
    );
    await this.#r.call(title, ApiKey.FETCH, 12, fetch({ topic: this.#queue }), { show: lettersIn });
  }

  #of<Fields extends object>(fields: Fields) {
    const partitions = [{ partition: PARTITION, ...fields }];
    return { groupId: this.#groupId, topics: [{ topicId: this.#topicId, partitions }] };
  }

  #fetch(
    acknowledgementBatches: { firstOffset: bigint; lastOffset: bigint; acknowledgeTypes: number[] }[],
    limits: { maxRecords: number; maxWaitMs: number },
  ): Promise<ShareFetchResponse> {
    const partitions = [{ partitionIndex: PARTITION, partitionMaxBytes: 0, acknowledgementBatches }];
    const member = { groupId: this.#groupId, memberId: 'anna', shareSessionEpoch: this.#epoch++ };
    const topics = [{ topicId: this.#topicId, partitions }];
    const request = newShareFetchRequest({ ...member, ...limits, minBytes: 1, batchSize: 100, topics });
    return this.#r.prepare<ShareFetchResponse>(ApiKey.SHARE_FETCH, 2, request);
  }
}

/** Returns the records without their batches, whose boundaries depend on timing. */
function lettersIn({ responses }: FetchResponse): unknown {
  const { errorCode, records } = responses[0]!.partitions[0]!;
  const letters = [...iterateBatches(records as Uint8Array)].flatMap((one) =>
    [...one.records()].map(({ timestamp, key, value, headers }) => ({
      batch: `${one.compressionType}, ${one.timestampType}, producer ${one.producerId}`,
      timestamp,
      key,
      value,
      headers: headers.map((header) => `${header.key}=${Buffer.from(header.value!)}`),
    })),
  );
  return { errorCode, letters };
}

async function causes(r: Recorder): Promise<void> {
  const bare = await new Case(r, 'bare').prepare({}, ENABLED, batch(['a', 'b', 'c']));
  await bare.acquire();
  await bare.acknowledge(0, [REJECT, ACCEPT, REJECT]);
  await bare.record('rejected records, without copies', 2n);

  const spent = await new Case(r, 'spent').prepare({ 'share.delivery.count.limit': '2' }, ENABLED, batch(['a']));
  for (let delivery = 0; delivery < 2; delivery++) {
    await spent.acquire();
    await spent.acknowledge(0, [RELEASE]);
  }
  await spent.record('a record that has used up its deliveries', 0n);

  for (const [name, deliveryCount] of [
    ['resumed', 1],
    ['resumed-spent', 5],
  ] as const) {
    const resumed = await new Case(r, name).prepare(COPY, ENABLED, batch(['a', 'b', 'c']));
    await resumed.persistArchiving(0n, 1n, deliveryCount);
    await resumed.acquire();
    await resumed.record(`records that were left in state ARCHIVING after ${deliveryCount} deliveries`, 1n);
  }
}

async function copies(r: Recorder): Promise<void> {
  const headers = [{ key: 'own', value: Buffer.from('header') }];
  const records = [
    { timestamp: T0, key: Buffer.from('k'), value: Buffer.from([0, 255]), headers },
    { timestamp: T0, key: null, value: Buffer.from('') },
    { timestamp: T0, key: Buffer.from(''), value: null },
  ];
  const copied = await new Case(r, 'copied').prepare(COPY, ENABLED, buildBatch({ records, compression: 'gzip' }));
  await copied.acquire();
  await copied.acknowledge(0, [REJECT, REJECT, REJECT]);
  await copied.record('copies from a compressed batch', 2n);

  const small = { ...ENABLED, 'max.message.bytes': '1000' };
  const large = await new Case(r, 'large').prepare(COPY, small, batch(['a', 'x'.repeat(2000), 'c']));
  await large.acquire();
  await large.acknowledge(0, [REJECT, REJECT, REJECT]);
  await large.record('a copy that is too large', 2n);

  const deleted = await new Case(r, 'deleted').prepare(COPY, ENABLED, batch(['a']));
  await deleted.acquire();
  await deleted.deleteBefore(1n);
  await deleted.acknowledge(0, [REJECT]);
  await deleted.record('a record that was deleted from the log', 0n);
}

async function topics(r: Recorder): Promise<void> {
  const api = ApiKey.INCREMENTAL_ALTER_CONFIGS;
  for (const name of ['__dlq', 'no-prefix', 'not a name', ''])
    await r.call(
      `the queue '${name}'`,
      api,
      1,
      alter(ConfigResourceType.GROUP, 'named', { 'errors.deadletterqueue.topic.name': name }),
    );

  const wrong = [
    ['a topic that is not enabled as a queue', await new Case(r, 'disabled').prepare({}, {}, batch(['a']))],
    ['a topic without the prefix', await new Case(r, 'prefix', 'failed').prepare({}, ENABLED, batch(['a']))],
    ['a missing topic', await new Case(r, 'missing').prepare({}, null, batch(['a']))],
  ] as const;
  for (const [, one] of wrong) {
    await one.acquire();
    await one.acknowledge(0, [REJECT]);
  }
  for (const [title, one] of wrong) await one.record(title, 0n);

  const cluster = {
    'errors.deadletterqueue.auto.create.topics.enable': 'true',
    'errors.deadletterqueue.topic.name.prefix': 'made.',
  };
  await r.call('another prefix, and automatic creation', api, 1, alter(ConfigResourceType.BROKER, '', cluster));
  const made = await new Case(r, 'made', 'made.here').prepare({}, null, batch(['a']));
  await made.acquire();
  await made.acknowledge(0, [REJECT]);
  await made.record('a topic that was created automatically', 0n);

  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: 'made.here', configurationKeys: null }];
  await r.call(
    'the configurations of that topic',
    ApiKey.DESCRIBE_CONFIGS,
    4,
    newDescribeConfigsRequest({ resources }),
    {
      show: ({ results }: DescribeConfigsResponse) =>
        results[0]!.configs
          .flatMap(({ name, value, configSource }) => (configSource === 1 ? `${name}=${value}` : []))
          .sort(),
    },
  );
  await r.prepare(api, 1, alter(ConfigResourceType.BROKER, '', cluster, 1));
}

export const deadLettersScript: Script = {
  name: 'dead-letters',
  run: async (r) => {
    await causes(r);
    await copies(r);
    await topics(r);
  },
};
