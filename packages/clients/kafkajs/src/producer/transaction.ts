/**
 * The kafkajs transaction. It starts as `open`, is `ending` while `commit` or `abort` runs, and is then `ended`.
 *
 * The transaction includes all sends that were started before `commit`, even if they were not awaited. If one of them
 * has failed, the transaction cannot be committed.
 */
import type { ClientError, OffsetToCommit, OpenTransaction } from '@skarab/client';
import { ensure, offsetOf } from '../checks.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { LocalMembers } from '../local-members.ts';
import { translatedError } from '../translated-error.ts';
import { PendingCalls } from './pending-calls.ts';
import { type Sender, senderOf } from './writer.ts';

/** An offset in a partition, as a string. */
export interface PartitionOffset {
  partition: number;
  offset: string;
}

/** Offsets in some partitions of one topic. */
export interface TopicOffsets {
  topic: string;
  partitions: PartitionOffset[];
}

/** Offsets to commit, grouped by topic. Each is the offset of the next message to read. */
export interface Offsets {
  topics: TopicOffsets[];
}

/**
 * An open transaction. It includes all calls made before `commit`, even those that were not awaited, and cannot be
 * committed if one of them has failed.
 */
export interface Transaction extends Sender {
  /** Adds a consumer group's offsets to the transaction, so that they are committed with it. */
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  /**
   * Waits for the transaction's pending calls, and then commits. If this rejects and `isActive()` is still true, call
   * `abort`.
   */
  commit(): Promise<void>;
  /** Aborts the transaction. */
  abort(): Promise<void>;
  /** Returns false once the transaction has ended, or the producer has disconnected. */
  isActive(): boolean;
}

export interface TransactionDependencies {
  readonly open: OpenTransaction<string | Uint8Array, string | Uint8Array>;
  /** Writes messages as part of the underlying transaction, `open`. */
  readonly sendBatch: Sender['sendBatch'];
  readonly members: LocalMembers;
  /** False once the producer has disconnected, which aborts the transaction. */
  readonly isConnected: () => boolean;
  readonly onEnded: () => void;
}

export function createTransaction({
  open,
  sendBatch,
  members,
  isConnected,
  onEnded,
}: TransactionDependencies): Transaction {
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

/**
 * Converts offsets to numbers. kafkajs may have strings for both partitions and offsets.
 *
 * @throws KafkaJSNonRetriableError
 */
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
