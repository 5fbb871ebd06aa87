/** Finds the start offsets of the active tasks' input partitions, and fetches their records. */
import { partitionName } from '@skarab/base';
import { ClientError, type Cluster, type ConsumerOptions, type TopicPartition } from '@skarab/client';
import { type AssignedPartition, PartitionReader } from '@skarab/client/internal';
import type { StreamsSettings } from './streams-settings.ts';

/** An input partition with the offset at which the task starts, and its current end offset. */
export interface InputStart extends TopicPartition {
  readonly offset: number;
  /** The last stable offset. */
  readonly endOffset: number;
  readonly highWatermark: number;
  /** The committed offset, if it is out of range because the log no longer contains it. */
  readonly lostOffset: number | undefined;
}

export interface WantedInput extends TopicPartition {
  readonly committedOffset: number | undefined;
  readonly reset: StreamsSettings['autoOffsetReset'];
}

interface InputEvents {
  readonly wake: () => void;
  /** Called when a fetch position has become invalid, so the tasks must abort and look up their start offsets again. */
  readonly interrupt: (cause: Error) => void;
  readonly fail: (error: Error) => void;
}

/** An input's lag counts as unknown if the last fetch response is older than `fetchMaxWaitMs` plus this margin. */
const MAX_SILENCE_MS = 1000;

export class InputReader {
  readonly reader: PartitionReader;
  /**
   * The offsets at which to restart partitions whose topic was recreated or whose log was truncated. Such an offset is
   * used even if the committed offset is higher.
   */
  readonly #restarts = new Map<string, number>();

  constructor(cluster: Cluster, options: ConsumerOptions<never, never>, { wake, interrupt, fail }: InputEvents) {
    const halt = (assigned: AssignedPartition, what: string, restartOffset?: number): void => {
      assigned.hasFailed = true;
      if (restartOffset !== undefined) this.#restarts.set(partitionName(assigned), restartOffset);
      interrupt(new ClientError('OFFSET_OUT_OF_RANGE', `${partitionName(assigned)} ${what}`));
    };
    this.reader = new PartitionReader(cluster, options, {
      onError: (assigned, error) => {
        assigned.hasFailed = true;
        fail(error);
      },
      onOutOfRange: (assigned) => halt(assigned, `no longer has the offset ${assigned.fetchPosition.offset}`),
      onRecreated: (assigned) => halt(assigned, 'was created again', 0),
      onTruncated: (assigned, to) => halt(assigned, `has lost the records from offset ${to.offset} on`, to.offset),
      onStepped: wake,
    });
  }

  /**
   * Finds the start offset of each input. This is the committed offset if that is valid. Otherwise, the reset policy
   * selects the offset.
   *
   * @throws ClientError, with the code NO_OFFSET if a reset is needed and the policy is `none`.
   * @throws the signal's abort reason.
   */
  async find(inputs: readonly WantedInput[], signal: AbortSignal): Promise<InputStart[]> {
    const [firsts, stables, ends] = await Promise.all([
      this.reader.offsetsAt('earliest', inputs, { signal }),
      this.reader.offsetsAt('latest', inputs, { signal }),
      this.reader.offsetsAt('latest', inputs, { signal }, 'read_uncommitted'),
    ]);

    return inputs.map(({ topic, partition, committedOffset, reset }, index) => {
      const name = partitionName({ topic, partition });
      const first = firsts[index]!;
      const endOffset = stables[index]!;
      const wanted =
        committedOffset === undefined ? -1 : Math.min(committedOffset, this.#restarts.get(name) ?? committedOffset);
      const isValid = wanted >= first && wanted <= ends[index]!;
      const offset = isValid ? wanted : reset === 'latest' ? endOffset : first;
      if (offset !== committedOffset && reset === 'none')
        throw new ClientError(
          'NO_OFFSET',
          `${name} has no valid offset, and autoOffsetReset is none: reset the offsets`,
        );

      return {
        topic,
        partition,
        offset,
        endOffset,
        highWatermark: ends[index]!,
        lostOffset: offset === committedOffset ? undefined : committedOffset,
      };
    });
  }

  /**
   * Starts fetching an input. The initial end offset comes from `find`, because an incremental fetch session reports it
   * only when it changes.
   */
  start(input: InputStart): AssignedPartition {
    const assigned = this.reader.seek(input, input.offset);
    this.#restarts.delete(partitionName(input));
    assigned.endOffset = input.endOffset;
    assigned.highWatermark = input.highWatermark;
    assigned.respondedAtMs = this.reader.context.clock.monotonicMs();
    return assigned;
  }

  /**
   * Returns the input's lag: the number of offsets that the task has not received yet.
   *
   * It returns undefined instead of 0 if the broker has not responded recently, because the broker may have new
   * records.
   */
  lagOf(assigned: AssignedPartition, monotonicMs: number): number | undefined {
    const lag = Math.max(assigned.endOffset, assigned.fetchPosition.offset) - assigned.position!.offset;
    const isFresh = monotonicMs - assigned.respondedAtMs < this.reader.settings.fetchMaxWaitMs + MAX_SILENCE_MS;
    return lag > 0 || (isFresh && assigned.failures === 0) ? lag : undefined;
  }
}
