/** A script of requests about tiered storage, which notes every response. The broker must tier to `root`. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { inspect } from 'node:util';
import {
  ApiKey,
  type CreateTopicsResponse,
  type DeleteRecordsResponse,
  type DescribeConfigsResponse,
  errorName,
  type FetchResponse,
  type IncrementalAlterConfigsResponse,
  type ListOffsetsResponse,
  newCreatableTopic,
  newCreateTopicsRequest,
  newDescribeConfigsRequest,
  newListOffsetsPartition,
  newListOffsetsRequest,
  type ProduceResponse,
} from '@skarab/protocol';
import { buildBatch, iterateBatches } from '@skarab/records';
import { eventually } from '../../../../../tests/harness/eventually.ts';
import { waitForTopics } from '../../../../../tests/harness/raw-client/brokers.ts';
import type { RawClient } from '../../../../../tests/harness/raw-client/raw-client.ts';
import { fetch, produce } from '../scripts/messages.ts';

type Resource = readonly [type: number, name: string];

const [TOPIC, BROKER] = [2, 4];
const [EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED] = [-2, -3, -4, -5];
const T0 = 1_700_000_000_000;
const ON = 'remote.storage.enable=true';
/** Two batches fill a segment. */
const SMALL = 'internal.segment.bytes=2500 retention.ms=-1';

/**
 * Each is used for a new topic, and as a change of a tiered topic and of another one. `NAME=` deletes a configuration.
 */
const TOPIC_CASES = [
  ON,
  'remote.storage.enable=yes',
  'remote.storage.enable=false',
  'remote.storage.enable=',
  'remote.storage.enable=false remote.log.delete.on.disable=true',
  'remote.storage.enable= remote.log.delete.on.disable=true',
  'remote.storage.enable=false remote.log.copy.disable=true',
  'remote.log.delete.on.disable=1',
  'remote.log.copy.disable=never',
  ...['compact', 'compact,delete', 'delete'].flatMap((one) => [`cleanup.policy=${one}`, `${ON} cleanup.policy=${one}`]),
  ...['ms', 'bytes'].flatMap((unit) =>
    ['-3 -1', '-2 100', '-1 100', '-1 -1', '0 0', '100 100', '101 100', '99 100', '99 -1', 'x 1'].flatMap((pair) => {
      const both = `local.retention.${unit}=${pair.replace(' ', ` retention.${unit}=`)}`;
      return [both, `${ON} ${both} remote.log.copy.disable=true`];
    }),
  ),
  `${ON} local.retention.ms=9223372036854775807 retention.ms=9223372036854775806`,
  `${ON} local.retention.ms=604800001`,
];

const BROKER_CASES = [
  ...['ms', 'bytes'].flatMap((unit) =>
    ['-3 -1', '-2 100', '-1 100', '-1 -1', '100 100', '101 100', '99 -1'].map(
      (pair) => `log.local.retention.${unit}=${pair.replace(' ', ` log.retention.${unit}=`)}`,
    ),
  ),
  'log.local.retention.ms=604800001',
  'log.local.retention.ms=-1',
  'log.cleanup.policy=compact',
  'follower.fetch.last.tiered.offset.enable=true',
  'follower.fetch.last.tiered.offset.enable=maybe',
  'rsm.config.chunk.size=8192',
  'rlmm.config.remote.log.metadata.topic.num.partitions=5',
];

const pairsOf = (configs: string) =>
  configs.split(' ').map((pair) => ({ name: pair.split('=')[0]!, value: pair.split('=')[1] || null }));
const outcomeOf = ({ errorCode, errorMessage }: { errorCode: number; errorMessage: string | null }): string =>
  errorCode === 0 ? 'NONE' : `${errorName(errorCode)} ${errorMessage}`;

export class TieringScript {
  /** The responses by what was requested. */
  readonly notes: Record<string, string> = {};
  readonly #client: RawClient;
  readonly #root: string;

  constructor(client: RawClient, root: string) {
    this.#client = client;
    this.#root = root;
  }

  async run(): Promise<void> {
    await this.#configurations();
    await this.#lifeOfTopic();
    await this.#withoutLocalRecords();
  }

  async #configurations(): Promise<void> {
    await this.#newTopic('plain', 'retention.bytes=-1');
    await this.#newTopic('tiered', ON);
    for (const configs of TOPIC_CASES) {
      if (pairsOf(configs).every(({ value }) => value !== null))
        this.notes[`create: ${configs}`] = await this.#create('new', configs, true);
      for (const topic of ['plain', 'tiered'])
        this.notes[`alter ${topic}: ${configs}`] = await this.#alter([TOPIC, topic], configs, true);
    }
    await this.#describe([TOPIC, 'tiered']);
    const names = (await this.#describe([BROKER, '1'])).filter((name) => name.startsWith('remote.'));
    const numbers = names.flatMap((name) => [0, 1, 4, 21].map((value) => `${name}=${value}`));
    for (const configs of [...BROKER_CASES, ...numbers])
      this.notes[`alter broker: ${configs}`] = await this.#alter([BROKER, '1'], configs, true);
    for (const configs of BROKER_CASES)
      this.notes[`alter cluster: ${configs}`] = await this.#alter([BROKER, ''], configs, true);
  }

  async #lifeOfTopic(): Promise<void> {
    const topic = 'life';
    const change = async (configs: string) => assert.equal(await this.#alter([TOPIC, topic], configs), 'NONE');
    await this.#newTopic(topic, SMALL);
    await this.#append(topic, 0, 7);
    await this.#phase(topic, 'not tiered');
    await change(ON);
    await this.#untilOffset(topic, LATEST_TIERED, 11);
    await this.#phase(topic, 'copied');
    await change('local.retention.bytes=3000');

    await this.#untilOffset(topic, EARLIEST_LOCAL, 8);
    await this.#phase(topic, 'partly local');
    await this.#deleteRecords(topic, 5);
    await this.#untilSegments(topic, 2);
    await this.#phase(topic, 'deleted within a remote segment');
    await change('remote.log.copy.disable=true local.retention.bytes=-2');
    await this.#untilConfigured(topic, 'remote.log.copy.disable');
    await this.#append(topic, 7, 11);
    await this.#phase(topic, 'read-only');

    await change('remote.log.copy.disable=false');
    await this.#untilOffset(topic, LATEST_TIERED, 19);
    await this.#phase(topic, 'copying again');
    await change('remote.storage.enable=false remote.log.delete.on.disable=true');
    await this.#untilSegments(topic, 0);
    await this.#untilOffset(topic, EARLIEST, 8);
    await this.#phase(topic, 'disabled');
    await change(ON);
    await this.#append(topic, 11, 13);

    await this.#untilOffset(topic, LATEST_TIERED, 23);
    await change('local.retention.bytes=3000');
    await this.#untilOffset(topic, EARLIEST_LOCAL, 20);
    await this.#phase(topic, 'enabled again');
    await this.#deleteRecords(topic, 27);
    await this.#deleteRecords(topic, 25);
    await this.#untilSegments(topic, 0);
    await this.#untilOffset(topic, EARLIEST_LOCAL, 25);
    await this.#phase(topic, 'deleted beyond the remote segments');
  }

  async #withoutLocalRecords(): Promise<void> {
    const topic = 'old';
    await this.#newTopic(topic, `${ON} ${SMALL}`);
    await this.#phase(topic, 'empty');
    await this.#append(topic, 0, 3);
    assert.equal(await this.#alter([TOPIC, topic], 'local.retention.ms=1'), 'NONE');
    await this.#untilOffset(topic, EARLIEST_LOCAL, 6);
    await this.#phase(topic, 'only remote');
    assert.equal(await this.#alter([TOPIC, topic], 'retention.ms=1'), 'NONE');
    await this.#untilSegments(topic, 0);
    await this.#phase(topic, 'expired');
  }

  /** Notes the offsets for the special timestamps and for three others, and what three fetches get. */
  async #phase(topic: string, phase: string): Promise<void> {
    for (const timestamp of [-1, EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED, -6, 0, T0 + 7, T0 + 99]) {
      const { errorCode, offset, timestamp: found, leaderEpoch } = await this.#listOffset(topic, timestamp);
      this.notes[`${phase}: offset for ${timestamp}`] =
        `${errorName(errorCode)} ${offset} at ${found} in epoch ${leaderEpoch}`;
    }
    for (const offset of [0, 5, 9]) this.notes[`${phase}: fetch from ${offset}`] = await this.#fetch(topic, offset);
  }

  /** A response may lack remote records because their read is late. */
  async #fetch(topic: string, offset: number): Promise<string> {
    const request = fetch({ topic, offset, maxWaitMs: 500, minBytes: 1 });
    const { errorCode, logStartOffset, highWatermark, lastStableOffset, records } = await this.#until(
      async () => (await this.#client.call<FetchResponse>(ApiKey.FETCH, 12, request)).responses[0]!.partitions[0]!,
      (one) => one.errorCode !== 0 || one.highWatermark === BigInt(offset) || one.records!.byteLength > 0,
    );
    const [first] = iterateBatches((records ?? new Uint8Array()) as Uint8Array);
    return `${errorName(errorCode)} from ${first?.baseOffset} of ${logStartOffset} ${lastStableOffset} ${highWatermark}`;
  }

  async #newTopic(name: string, configs: string): Promise<void> {
    assert.equal(await this.#create(name, configs, false), 'NONE');
    await waitForTopics(this.#client, { [name]: 1 });
  }

  async #create(name: string, configs: string, validateOnly: boolean): Promise<string> {
    const topic = newCreatableTopic({ name, numPartitions: 1, replicationFactor: 1, configs: pairsOf(configs) });
    const request = newCreateTopicsRequest({ timeoutMs: 10_000, topics: [topic], validateOnly });
    return outcomeOf((await this.#client.call<CreateTopicsResponse>(ApiKey.CREATE_TOPICS, 7, request)).topics[0]!);
  }

  async #alter([resourceType, resourceName]: Resource, changes: string, validateOnly = false): Promise<string> {
    const configs = pairsOf(changes).map((pair) => ({ ...pair, configOperation: pair.value === null ? 1 : 0 }));
    const request = { resources: [{ resourceType, resourceName, configs }], validateOnly };
    const key = ApiKey.INCREMENTAL_ALTER_CONFIGS;
    return outcomeOf((await this.#client.call<IncrementalAlterConfigsResponse>(key, 1, request)).responses[0]!);
  }

  async #configsOf([resourceType, resourceName]: Resource) {
    const request = newDescribeConfigsRequest({ resources: [{ resourceType, resourceName, configurationKeys: null }] });
    return (await this.#client.call<DescribeConfigsResponse>(ApiKey.DESCRIBE_CONFIGS, 4, request)).results[0]!.configs;
  }

  /** Returns the names of the configurations that concern tiered storage. */
  async #describe(resource: Resource): Promise<string[]> {
    const configs = (await this.#configsOf(resource)).filter(({ name }) => /remote|local\.|tiered|^rsm/.test(name));
    for (const { name, value, readOnly, isSensitive, configSource, configType } of configs) {
      const shown = name.endsWith('manager.class.path') ? 'a path' : value;
      this.notes[`describe ${name}`] = JSON.stringify([shown, readOnly, isSensitive, configSource, configType]);
    }
    return configs.map(({ name }) => name).sort();
  }

  /** Appends batches of two records, whose timestamps follow their offsets. */
  async #append(topic: string, fromBatch: number, toBatch: number): Promise<void> {
    for (let index = fromBatch; index < toBatch; index++) {
      const pair = [0, 1].map((at) => ({ timestamp: T0 + 2 * index + at, key: null, value: new Uint8Array(500) }));
      const request = produce({ topic, records: buildBatch({ records: pair }) });
      const { responses } = await this.#client.call<ProduceResponse>(ApiKey.PRODUCE, 12, request);
      assert.equal(responses[0]!.partitionResponses[0]!.baseOffset, BigInt(2 * index));
    }
  }

  async #deleteRecords(name: string, offset: number): Promise<void> {
    const partitions = [{ partitionIndex: 0, offset: BigInt(offset) }];
    const request = { timeoutMs: 10_000, topics: [{ name, partitions }] };
    const { topics } = await this.#client.call<DeleteRecordsResponse>(ApiKey.DELETE_RECORDS, 2, request);
    const { errorCode, lowWatermark } = topics[0]!.partitions[0]!;
    this.notes[`delete records before ${offset}`] = `${errorName(errorCode)} ${lowWatermark}`;
  }

  async #listOffset(name: string, timestamp: number) {
    const partitions = [newListOffsetsPartition({ timestamp: BigInt(timestamp) })];
    const request = newListOffsetsRequest({ replicaId: -1, timeoutMs: 10_000, topics: [{ name, partitions }] });
    return (await this.#client.call<ListOffsetsResponse>(ApiKey.LIST_OFFSETS, 11, request)).topics[0]!.partitions[0]!;
  }

  async #untilOffset(topic: string, timestamp: number, expected: number): Promise<void> {
    const poll = () => this.#listOffset(topic, timestamp);
    await this.#until(poll, ({ offset }) => offset === BigInt(expected));
  }

  async #untilSegments(topic: string, count: number): Promise<void> {
    const poll = async () => readdirSync(this.#root, { recursive: true, encoding: 'utf8' });
    const isLog = (key: string): boolean => key.startsWith(`${topic}-`) && key.endsWith('.log');
    await this.#until(poll, (keys) => keys.filter(isLog).length === count);
  }

  /** A broker applies a configuration a little after it can describe it, but before it describes the next change. */
  async #untilConfigured(topic: string, flag: string): Promise<void> {
    const poll = (key: string) => async () =>
      (await this.#configsOf([TOPIC, topic])).find(({ name }) => name === key)!.value;
    await this.#until(poll(flag), (value) => value === 'true');
    await this.#alter([TOPIC, topic], 'min.compaction.lag.ms=1');
    await this.#until(poll('min.compaction.lag.ms'), (value) => value === '1');
  }

  /** Also repeats `poll` after an error, because a directory may vanish while it is listed. */
  #until<Result>(poll: () => Promise<Result>, isDone: (result: Result) => boolean): Promise<Result> {
    return eventually(
      async () => {
        const result = await poll();
        assert.ok(isDone(result), inspect(result));
        return result;
      },
      `the step after "${Object.keys(this.notes).at(-1)}"`,
    );
  }
}
