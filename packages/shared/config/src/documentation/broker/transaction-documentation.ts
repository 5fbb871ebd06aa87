import type { BrokerConfigValues } from '../../generated/broker-configs.ts';
import type { Documentation } from '../documentation.ts';

/** Transactions and idempotent producers. */
export const transactionDocumentation = {
  'add.partitions.to.txn.retry.backoff.max.ms':
    'Maximum milliseconds for which the broker retries to add a partition to a transaction.',
  'add.partitions.to.txn.retry.backoff.ms':
    'Milliseconds between attempts of the broker to add a partition to a transaction.',
  'producer.id.expiration.check.interval.ms': 'Milliseconds between checks for expired producer IDs.',
  'producer.id.expiration.ms':
    'Milliseconds without a write after which a partition discards the state of an idempotent producer.',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms':
    'Milliseconds between checks for timed-out transactions, which the broker aborts.',
  'transaction.max.timeout.ms': 'Maximum transaction timeout in milliseconds that a producer can request.',
  'transaction.partition.verification.enable':
    'Whether the broker checks that a partition is part of the transaction before it appends transactional records.',
  'transaction.remove.expired.transaction.cleanup.interval.ms':
    'Milliseconds between checks for expired transactional IDs.',
  'transaction.state.log.load.buffer.size':
    'Bytes per read when a broker loads the state of transactions; a single larger batch is still read.',
  'transaction.state.log.min.isr': 'Number of in-sync replicas required to write to the transaction state topic.',
  'transaction.state.log.num.partitions':
    'Number of partitions with which the transaction state topic is created; it must not change later.',
  'transaction.state.log.replication.factor':
    'Replicas per partition with which the transaction state topic is created.',
  'transaction.state.log.segment.bytes': 'Maximum bytes of a segment of the transaction state topic.',
  'transaction.two.phase.commit.enable':
    'Whether producers can let an external system decide when to commit, without a transaction timeout.',
  'transactional.id.expiration.ms':
    'Milliseconds without use after which a transactional ID expires, unless its transaction is still open.',
} satisfies Partial<Documentation<BrokerConfigValues>>;
