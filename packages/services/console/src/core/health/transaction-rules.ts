/** The health rule for an open transaction whose first record is older than `lag.warning.ms`. */
import { type Reading, Unknown } from '../reading.ts';
import { type Finding, transactionCause, unknownFinding } from './findings.ts';
import { durationText } from './wording.ts';

/**
 * The default of `transaction.max.timeout.ms`. A coordinator would have aborted a transaction that is idle for longer.
 */
const HANGING_MS = 900_000;

export interface OldTransaction {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly details: Reading<{
    /** The time since the transaction's producer last wrote to the partition. */
    readonly idleMs: number;
    /** What its coordinator says, or null if no coordinator lists it for this user. */
    readonly coordinated: { readonly transactionalId: string; readonly openMs: number } | null;
  }>;
}

/** A producer chooses its own ID, which must not be able to add a command to the one that the user copies. */
const asArgument = (id: string): string => (/^[\w.:-]+$/.test(id) ? id : 'ID');

export function transactionFindings(transaction: OldTransaction, warningMs: number): Finding[] {
  const { topic, partition, startOffset, details } = transaction;
  const subject = `${topic}-${partition}`;
  const link = { to: 'topic', name: topic } as const;
  const common = { subject, link, ids: [transactionCause(subject, startOffset)] };
  const effect = `Consumers of committed records wait at offset ${startOffset}.`;
  if (details instanceof Unknown) {
    const text = `A transaction in ${subject} has old records and may hang, but the console cannot tell: ${details.reason}`;
    return [{ ...unknownFinding(details, 'transaction state', 'partition', subject), ...common, text }];
  }

  const { idleMs, coordinated } = details;
  if (coordinated === null) {
    const place = `--topic ${topic} --partition ${partition}`;
    return [
      {
        ...common,
        severity: idleMs > HANGING_MS ? 'critical' : 'warning',
        text: `A transaction in ${subject} has been silent for ${durationText(idleMs)}, and no coordinator lists it. ${effect}`,
        plural: 'partitions have a hanging transaction',
        nextStep: `If \`kafka-transactions.sh find-hanging ${place}\` lists it, end it with \`kafka-transactions.sh abort ${place} --start-offset ${startOffset}\`.`,
      },
    ];
  }

  // The records of a young transaction have old timestamps if an application reprocesses old input.
  const { transactionalId, openMs } = coordinated;
  if (openMs <= warningMs) return [];
  return [
    {
      ...common,
      severity: 'warning',
      text: `The transaction of ${transactionalId} in ${subject} has been open for ${durationText(openMs)}. ${effect}`,
      plural: 'partitions have a transaction that stays open',
      nextStep: `Check its producer, or end it with \`kafka-transactions.sh forceTerminateTransaction --transactionalId ${asArgument(transactionalId)}\`.`,
    },
  ];
}
