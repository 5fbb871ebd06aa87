/**
 * Fake partitions that check producer epochs and sequence numbers as a broker does. They let tests run the `Sender`
 * without a network.
 *
 * Source: org.apache.kafka.storage.internals.log.ProducerAppendInfo.
 */
import { Buffer } from 'node:buffer';

import { ErrorCode, newPartitionProduceResponse, newProduceResponse, type ProduceResponse } from '@skarab/protocol';
import { RecordBatch } from '@skarab/records';
import type { ProduceCall } from '../core/producer/sender.ts';

interface Appended {
  readonly baseSequence: number;
  readonly baseOffset: number;
}

class ScriptedPartition {
  readonly values: string[] = [];
  leader = 1;
  /** Batches with more records than this are refused. */
  maxRecords = Number.POSITIVE_INFINITY;
  /** Whether to reject batches from a producer whose state was lost, as brokers before Kafka 2.5 do. */
  refusesForgotten = false;
  #epoch = -1;
  #nextSequence = 0;
  #recent: Appended[] = [];

  /** Loses the state of the producer, as if the topic had been created again. */
  forget(): void {
    this.#epoch = -1;
    this.#recent = [];
  }

  append(bytes: Uint8Array): { readonly errorCode: ErrorCode; readonly baseOffset: bigint } {
    const batch = new RecordBatch(Buffer.from(bytes));
    const { producerEpoch, baseSequence, recordCount } = batch;
    if (recordCount > this.maxRecords) return { errorCode: ErrorCode.MESSAGE_TOO_LARGE, baseOffset: -1n };

    if (batch.hasProducerId) {
      if (producerEpoch < this.#epoch) return { errorCode: ErrorCode.INVALID_PRODUCER_EPOCH, baseOffset: -1n };
      if (producerEpoch === this.#epoch) {
        const known = this.#recent.find((appended) => appended.baseSequence === baseSequence);
        if (known !== undefined) return { errorCode: ErrorCode.NONE, baseOffset: BigInt(known.baseOffset) };
        if (baseSequence !== this.#nextSequence)
          return { errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, baseOffset: -1n };
      } else if (this.#epoch < 0 && baseSequence !== 0 && this.refusesForgotten)
        return { errorCode: ErrorCode.UNKNOWN_PRODUCER_ID, baseOffset: -1n };
      else if (this.#epoch >= 0 && baseSequence !== 0)
        return { errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, baseOffset: -1n };
      else this.#recent = [];

      this.#epoch = producerEpoch;
      this.#nextSequence = baseSequence + recordCount;
    }

    const baseOffset = this.values.length;
    this.#recent = [...this.#recent.slice(-4), { baseSequence, baseOffset }];
    for (const { value } of batch.records()) this.values.push(String(value));
    return { errorCode: ErrorCode.NONE, baseOffset: BigInt(baseOffset) };
  }
}

export class ScriptedPartitions {
  readonly partitions: readonly ScriptedPartition[];

  constructor(count: number) {
    this.partitions = Array.from({ length: count }, () => new ScriptedPartition());
  }

  /** Processes a request at the broker it was sent to. */
  respond({ nodeId, build }: ProduceCall): ProduceResponse {
    const responses = build().request.topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index, records }) => {
        const partition = this.partitions[index]!;
        const result =
          partition.leader === nodeId
            ? partition.append(records as Uint8Array)
            : { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER };
        return newPartitionProduceResponse({ index, ...result });
      }),
    }));
    return newProduceResponse({ responses });
  }
}
