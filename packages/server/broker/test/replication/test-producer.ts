/** Sends one batch at a time to one partition, through a client connection. */
import { type Clock, systemClock } from '@skarab/base';
import { type Address, ClientConnection, type Dialer, tcpDialer } from '@skarab/connections';
import {
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  type PartitionProduceResponse,
  produceApi,
} from '@skarab/protocol';
import { type BatchOptions, buildBatch } from '@skarab/records';

export function connect(
  address: Address,
  dialer: Dialer = tcpDialer,
  clock: Clock = systemClock,
): Promise<ClientConnection> {
  return ClientConnection.open(address, {
    dialer,
    clientId: 'test',
    maxInFlight: 10,
    maxResponseBytes: 64 << 20,
    setupTimeoutMs: 1000,
    requestTimeoutMs: 1000,
    clock,
  });
}

export interface Produce {
  readonly topicId: string;
  readonly partition: number;
  readonly values: readonly string[];
  readonly acks?: number;
  readonly timeoutMs?: number;
  /** Timestamp of the records; the current time by default. */
  readonly nowMs?: number;
  readonly producer?: Pick<BatchOptions, 'producerId' | 'producerEpoch' | 'baseSequence'>;
}

/**
 * Sends one batch and returns the partition's result.
 *
 * @throws TransportError
 */
export async function produce(connection: ClientConnection, batch: Produce): Promise<PartitionProduceResponse> {
  const { topicId, partition, values, acks = -1, timeoutMs = 2000, producer = {}, nowMs = Date.now() } = batch;
  const records = buildBatch({
    ...producer,
    records: values.map((value) => ({
      key: null,
      value: Buffer.from(value),
      timestamp: nowMs,
      headers: [],
    })),
  });

  const request = newProduceRequest({
    acks,
    timeoutMs,
    topicData: [
      newTopicProduceData({ topicId, partitionData: [newPartitionProduceData({ index: partition, records })] }),
    ],
  });
  const response = await connection.send(produceApi, request, timeoutMs + 2000);
  return response.responses[0]!.partitionResponses[0]!;
}
