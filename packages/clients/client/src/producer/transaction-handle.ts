/**
 * The application's handle for one transaction. Once the transaction has ended, every call fails, so that a slow task
 * cannot write into the next one.
 */
import { StateError } from '@skarab/base';
import type { AnyRecord, SendOptions } from './producer-record.ts';
import type { OpenTransaction, Transaction } from './transaction.ts';
import type { Transactions } from './transactions.ts';

export type RecordCalls<Key, Value> = Pick<Transaction<Key, Value>, 'send' | 'write' | 'drained' | 'sendTogether'>;

export interface TransactionHandle<Key, Value> {
  readonly transaction: OpenTransaction<Key, Value>;
  /** @throws StateError once the transaction has ended. */
  readonly check: () => void;
}

/** Returns the handle of the transaction that has just begun. Its functions need no `this`. */
export function handleOfCurrent<Key, Value>(
  transactions: Transactions,
  producer: RecordCalls<Key, Value>,
): TransactionHandle<Key, Value> {
  const { endedCount } = transactions;
  const check = (): void => {
    if (transactions.endedCount !== endedCount)
      throw new StateError('this transaction has ended: await all its work before it ends, or begin another one');
  };

  const checked =
    <Args extends unknown[], Result>(call: (...args: Args) => Promise<Result>) =>
    async (...args: Args): Promise<Result> => {
      check();
      return await call(...args);
    };

  const transaction: OpenTransaction<Key, Value> = {
    send: checked((record: AnyRecord, options?: SendOptions) => producer.send(record as never, options)),
    write: (record: AnyRecord) => {
      check();
      return producer.write(record as never);
    },
    sendTogether: checked((records, timeoutMs) => producer.sendTogether(records, timeoutMs)),
    drained: checked(() => producer.drained()),
    consumed: checked(async (batch) => {
      const { next, group } = transactions.failingOnError(() => {
        if (batch.group === undefined) throw new StateError('the consumer has no groupId');
        return { next: { ...batch.next, topicId: batch.log?.topicId }, group: batch.group };
      });
      await transactions.sendOffsets([next], group);
    }),
    sendOffsets: checked((offsets, group) => transactions.sendOffsets(offsets, group)),
    commit: checked(() => transactions.commit()),
    abort: checked(() => transactions.abort()),
  };

  return { transaction, check };
}

/**
 * Returns the handle for the callback of `Producer.transaction`, which must not end the transaction. If the callback
 * could commit and then throw, the caller would repeat work that was already committed.
 */
export function withoutEnd<Key, Value>(transaction: OpenTransaction<Key, Value>): OpenTransaction<Key, Value> {
  const refuse = async (): Promise<void> => {
    throw new StateError('this transaction ends with its function: return to commit it, or throw to abort it');
  };
  return { ...transaction, commit: refuse, abort: refuse };
}
