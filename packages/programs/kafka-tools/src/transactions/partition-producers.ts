/** The subcommands of `skarab transactions` that operate on the producers of a partition. */
import { partitionName, StateError } from '@skarab/base';
import type { HangingTransaction, TopicPartition } from '@skarab/client';
import { abortTransaction, describeProducers, onlyResult, transactionText } from '@skarab/client/admin';
import type { AdminClient } from '../client/admin-client.ts';
import type { ToolContext } from '../kafka-tool.ts';
import { printTable } from '../table.ts';
import { explained } from './explained.ts';

export async function managePartitionProducers(context: ToolContext): Promise<void> {
  const { args, connect } = context;
  const partition = { topic: args.value('topic')!, partition: args.integer('partition')! };
  if (args.command === 'abort') {
    const find = openTransaction(context, partition);
    const client = await connect();
    const transaction = await find(client);
    await explained(
      `Failed to abort transaction ${transactionText(transaction)}`,
      abortTransaction(client, transaction),
    );
    return;
  }

  const brokerId = args.integer('broker-id');
  const { producers } = await explained(
    `Failed to describe producers for partition ${partitionName(partition)} on ${brokerId === undefined ? 'leader' : `broker ${brokerId}`}`,
    describeProducers(await connect(), [partition], { brokerId }).then(onlyResult),
  );

  const rows = producers.map((producer) => ({
    ProducerId: producer.producerId,
    ProducerEpoch: producer.producerEpoch,
    LatestCoordinatorEpoch: producer.coordinatorEpoch ?? -1,
    LastSequence: producer.lastSequence,
    LastTimestamp: producer.lastTimestamp,
    CurrentTransactionStartOffset: producer.transactionStartOffset ?? null,
  }));
  const headers = ['ProducerId', 'ProducerEpoch', 'LatestCoordinatorEpoch', 'LastSequence', 'LastTimestamp'] as const;
  printTable(context, [...headers, 'CurrentTransactionStartOffset'], rows);
}

/**
 * Returns a function that finds the open transaction that the options identify.
 *
 * @throws StateError
 */
function openTransaction(
  { args }: ToolContext,
  partition: TopicPartition,
): (client: AdminClient) => Promise<HangingTransaction> {
  const startOffset = args.long('start-offset');
  if (startOffset !== undefined) return (client) => transactionAt(client, partition, startOffset);

  const producerId = args.long('producer-id');
  if (producerId === undefined)
    throw new StateError(
      'The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) or with --producer-id, --producer-epoch, and --coordinator-epoch (for older brokers)',
    );

  const missing = ['producer-epoch', 'coordinator-epoch'].find((option) => !args.has(option));
  if (missing !== undefined) throw new StateError(`Missing required argument --${missing}`);
  return async () => ({
    ...partition,
    producerId: Number(producerId),
    producerEpoch: args.integer('producer-epoch')!,
    // A coordinator epoch of -1 means that this is the producer's first transaction. Send 0 instead.
    coordinatorEpoch: Math.max(0, args.integer('coordinator-epoch')!),
  });
}

async function transactionAt(
  client: AdminClient,
  partition: TopicPartition,
  startOffset: bigint,
): Promise<HangingTransaction> {
  const name = partitionName(partition);
  const { producers } = await explained(
    `Failed to validate producer state for partition ${name}`,
    describeProducers(client, [partition]).then(onlyResult),
  );
  const found = producers.find(({ transactionStartOffset }) => transactionStartOffset === Number(startOffset));
  if (found === undefined)
    throw new StateError(`Could not find any open transactions starting at offset ${startOffset} on partition ${name}`);
  const { producerId, producerEpoch, coordinatorEpoch = 0 } = found;
  return { ...partition, producerId, producerEpoch, coordinatorEpoch };
}
