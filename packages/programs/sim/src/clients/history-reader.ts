/**
 * A process that reads old offsets of a tiered topic, from leaders and followers. It checks that:
 *
 * - It gets the requested batch.
 * - The batch has the same leader epoch history as the replica's log.
 * - Aborted transactions stay hidden.
 * - No offset within the log gives OFFSET_OUT_OF_RANGE.
 */
import assert from 'node:assert/strict';
import { toBytes } from '@skarab/base';
import type { PartitionLog } from '@skarab/log';
import { EMPTY_BYTES, ErrorCode, fetchApi, newFetchRequest, newFetchRequestFetchPartition } from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import type { SimNode } from '../cluster/sim-node.ts';
import type { Simulation } from '../cluster/simulation.ts';
import { epochAt } from '../cluster/tiers.ts';
import { type CommittedRecord, committedRecords } from './committed-records.ts';
import { READ_COMMITTED } from './partition-fetcher.ts';
import { RunningClient } from './running-client.ts';
import { DOOMED } from './transaction-writer.ts';

const MAX_PAUSE_MS = 250;
const RETRY_MS = 50;

export class HistoryReader extends RunningClient {
  /** The number of responses whose records the replica had to read from remote storage. */
  remoteReads = 0;
  readonly #topic: string;
  readonly #partition: number;

  constructor(simulation: Simulation, process: number, topic: string, partition = 0) {
    super(simulation, process);
    this.#topic = topic;
    this.#partition = partition;
  }

  /** Returns the committed records of a replica from its log start offset on. */
  async readAll(node: SimNode, endOffset: number): Promise<CommittedRecord[]> {
    const all: CommittedRecord[] = [];
    for (let offset = 0; offset < endOffset; ) {
      offset = Math.max(offset, this.#logOn(node)?.logStartOffset ?? 0);
      const read = await this.#fetch(node, offset, 100_000);
      if (read === undefined || read.nextOffset === offset) await this.client.pause(RETRY_MS);
      all.push(...(read?.records ?? []));
      offset = read?.nextOffset ?? offset;
    }
    return all;
  }

  protected async run(): Promise<void> {
    const { nodes, random } = this.simulation;
    while (!this.isStopped) {
      const node = nodes[random.int(nodes.length)]!;
      const { logStartOffset = 0, localStartOffset = 0 } = this.#logOn(node) ?? {};
      // Half of the reads begin near the boundary between remote and local storage.
      const span = Math.min(localStartOffset - logStartOffset, random.int(2) === 0 ? 20 : Number.POSITIVE_INFINITY);
      let offset: number | undefined = localStartOffset - random.int(span + 1);
      for (let left = 3; left > 0 && offset !== undefined; left--)
        offset = (await this.#fetch(node, offset, 1 + random.int(3000)))?.nextOffset;
      await this.client.pause(random.int(MAX_PAUSE_MS));
    }
  }

  /** Resolves with undefined after an error. */
  async #fetch(node: SimNode, offset: number, partitionMaxBytes: number) {
    const log = this.#logOn(node);
    if (log === undefined) return undefined;

    const { highWatermark, localStartOffset } = log;
    const { version } = log.tier;
    const partitions = [
      newFetchRequestFetchPartition({ partition: this.#partition, fetchOffset: BigInt(offset), partitionMaxBytes }),
    ];
    const topics = [{ topic: this.#topic, topicId: log.topicId!, partitions }];
    const request = newFetchRequest({ maxWaitMs: 100, minBytes: 1, isolationLevel: READ_COMMITTED, topics });
    const { cluster } = this.client;
    const response = await cluster.send(node.id, fetchApi, request).catch(() => undefined);
    const data = response?.responses[0]?.partitions[0];
    if (data === undefined) void cluster.leaderOf(this.#topic, this.#partition).catch(() => {});
    if (data === undefined || this.#logOn(node) !== log || log.tier.version !== version) return undefined;

    const at = `offset ${offset} of ${this.#topic} on node ${node.id}`;
    if (data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE)
      assert.ok(offset < log.logStartOffset || offset > highWatermark, `${at} is out of range of ${log}`);
    if (data.errorCode !== ErrorCode.NONE) return undefined;

    checkBatches(toBytes(data.records ?? EMPTY_BYTES), log, offset, at);
    const read = committedRecords(data, offset);
    for (const { value } of read.records) assert.ok(!value.endsWith(DOOMED), `${value} after ${at} was aborted`);
    if (read.nextOffset > offset && offset < localStartOffset) this.remoteReads++;
    return read;
  }

  #logOn({ kafka }: SimNode): PartitionLog | undefined {
    const replica = kafka?.broker?.replicas.get(this.#topic, this.#partition);
    return replica?.isOffline === false ? replica.log : undefined;
  }
}

function checkBatches(bytes: Uint8Array, log: PartitionLog, startOffset: number, at: string): void {
  let offset = startOffset;
  for (const batch of iterateBatches(bytes)) {
    const { baseOffset, nextOffset, partitionLeaderEpoch: epoch } = batch;
    batch.ensureValid();
    const isNext = nextOffset > offset && (offset === startOffset ? baseOffset <= offset : baseOffset === offset);
    assert.ok(isNext, `a read at ${at} has the batch ${baseOffset} instead of ${offset}`);
    assert.equal(epoch, epochAt(log, offset) ?? epoch, `a read at ${at} has the batch ${baseOffset} of a lost branch`);
    offset = nextOffset;
  }
}
