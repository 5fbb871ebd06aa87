/**
 * The transaction of kafkajs: `open`, `ending` while `commit` or `abort` runs, and then `ended`. It contains all calls before `commit`, also those that
 * were not awaited, and cannot be committed if one of them has failed.
 */
import type { ClientError, OffsetToCommit, OpenTransaction } from '@skarab/client';
import { ensure, offsetOf } from '../checks.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { LocalMembers } from '../local-members.ts';
import { translatedError } from '../translated-error.ts';
import { PendingCalls } from './pending-calls.ts';
import { type Sender, senderOf } from './writer.ts';

export interface PartitionOffset {
  partition: number;
  offset: string;
}

export interface TopicOffsets {
  topic: string;
  partitions: PartitionOffset[];
}

export interface Offsets {
  topics: TopicOffsets[];
}

export interface Transaction extends Sender {
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  commit(): Promise<void>;
  abort(): Promise<void>;
  isActive(): boolean;
}

export interface TransactionParts {
  readonly open: OpenTransaction<string | Uint8Array, string | Uint8Array>;
  /** Writes to `open`. */
  readonly sendBatch: Sender['sendBatch'];
  readonly members: LocalMembers;
  /** False once the producer has disconnected, which aborts the transaction. */
  readonly isConnected: () => boolean;
  readonly onEnded: () => void;
}

export function createTransaction({ open, sendBatch, members, isConnected, onEnded }: TransactionParts): Transaction {
  const calls = new PendingCalls();
  const sentOffsets: [groupId: string, offsets: OffsetToCommit[]][] = [];
  let state: 'open' | 'ending' | 'ended' = 'open';
  let failure: Error | undefined;

  const isActive = (): boolean => state !== 'ended' && isConnected();
  const checkOpen = (): void => {
    ensure(isActive(), 'Cannot continue to use transaction once ended');
    ensure(state === 'open', 'Cannot continue to use transaction while it is being committed or aborted');
  };

  const within = async <Result>(call: () => Promise<Result>): Promise<Result> => {
    checkOpen();
    const noted = call().catch((cause: unknown) => {
      const error = translatedError(cause);
      failure ??= error;
      throw error;
    });
    return await calls.add(noted);
  };

  const end = async (call: () => Promise<void>): Promise<void> => {
    checkOpen();
    state = 'ending';
    let hasEnded = true;
    try {
      await call();
    } catch (error) {
      hasEnded = (error as Partial<ClientError>).fatal === true;
      throw translatedError(error);
    } finally {
      state = hasEnded ? 'ended' : 'open';
      if (hasEnded) onEnded();
    }
  };

  const commit = async (): Promise<void> => {
    await calls.settled();
    if (failure !== undefined)
      throw new KafkaJSNonRetriableError(`A call of this transaction has failed, abort it: ${failure.message}`, {
        cause: failure,
      });
    await open.commit();
    for (const [groupId, offsets] of sentOffsets) members.onCommitted(groupId, offsets);
  };

  const sendOffsets: Transaction['sendOffsets'] = async ({ consumerGroupId, topics }) => {
    ensure(consumerGroupId, 'Missing consumerGroupId');
    const offsets = offsetsOf({ topics });
    await open.sendOffsets(offsets, members.membershipOf(consumerGroupId));
    sentOffsets.push([consumerGroupId, offsets]);
  };

  return {
    ...senderOf((batch) => within(() => sendBatch(batch))),
    sendOffsets: (offsets) => within(() => sendOffsets(offsets)),
    commit: () => end(commit),
    abort: () => end(() => open.abort()),
    isActive,
  };
}

/** kafkajs has digits in place of both numbers. Errors: KafkaJSNonRetriableError. */
export function offsetsOf({ topics }: Offsets): OffsetToCommit[] {
  ensure(Array.isArray(topics), 'Missing offset topics');
  return topics.flatMap(({ topic, partitions }) => {
    ensure(Array.isArray(partitions), `Invalid partitions ${partitions} for topic ${topic}`);
    return partitions.map(({ partition, offset }) => ({
      topic,
      partition: Number(partition),
      offset: offsetOf(offset),
    }));
  });
}
