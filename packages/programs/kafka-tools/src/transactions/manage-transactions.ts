/** The subcommands of `skarab transactions` that operate on transactional IDs. */
import { partitionName } from '@skarab/base';
import { describeTransactions, fenceProducers, listTransactions, onlyResult } from '@skarab/client/admin';
import type { ToolContext } from '../kafka-tool.ts';
import { printTable } from '../table.ts';
import { explained } from './explained.ts';

export async function manageTransactions(context: ToolContext): Promise<void> {
  const { args, connect } = context;
  const client = await connect();

  if (args.command === 'list') {
    const filters = {
      minDurationMs: Number(args.long('duration-filter') ?? -1),
      transactionalIdPattern: args.value('transactional-id-pattern') || undefined,
    };
    const transactions = await explained('Failed to list transactions', listTransactions(client, filters));

    const rows = transactions.map(({ transactionalId, coordinatorId, producerId, state }) => ({
      TransactionalId: transactionalId,
      Coordinator: coordinatorId,
      ProducerId: producerId,
      TransactionState: state,
    }));
    printTable(context, ['TransactionalId', 'Coordinator', 'ProducerId', 'TransactionState'], rows);
  } else if (args.command === 'describe') {
    const id = args.value('transactional-id')!;
    const transaction = await explained(
      `Failed to describe transaction state of transactional-id \`${id}\``,
      describeTransactions(client, [id]).then(onlyResult),
    );
    const { startTimestamp = null, partitions } = transaction;

    const row = {
      CoordinatorId: transaction.coordinatorId,
      TransactionalId: id,
      ProducerId: transaction.producerId,
      ProducerEpoch: transaction.producerEpoch,
      TransactionState: transaction.state,
      TransactionTimeoutMs: transaction.timeoutMs,
      CurrentTransactionStartTimeMs: startTimestamp,
      TransactionDurationMs: startTimestamp && Date.now() - startTimestamp,
      TopicPartitions: partitions.map(partitionName).join(','),
    };
    printTable(context, Object.keys(row) as (keyof typeof row)[], [row]);
  } else {
    const id = args.value('transactionalId')!;
    await explained(
      `Failed to force terminate transactionalId \`${id}\``,
      fenceProducers(client, [id]).then(onlyResult),
    );
  }
}
