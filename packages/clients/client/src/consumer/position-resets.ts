/**
 * Applies `autoOffsetReset` when the position of a partition is no longer in its log.
 *
 * Source: org.apache.kafka.clients.consumer.LogTruncationException, SubscriptionState.maybeCompleteValidation.
 */
import { partitionName, StateError } from '@skarab/base';
import { ClientError, clientError } from '../client-error.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import type { AssignedPartition, PositionReset } from '../core/consumer/assigned-partition.ts';
import type { FetchEvents } from '../core/consumer/fetcher.ts';
import type { ConsumerSettings } from '../settings/consumer-settings.ts';
import { EARLIEST, resetTimestamp } from './consumer-config.ts';

/** `onError` is called for partitions that cannot be read until the application seeks to a new position. */
export function positionResets(
  settings: ConsumerSettings,
  { clock, logger }: ClientContext,
  onError: FetchEvents['onError'],
  onReset: ((reset: PositionReset) => void) | undefined,
): FetchEvents {
  const notify = ({ topic, partition, fetchPosition }: AssignedPartition, reason: PositionReset['reason']): void =>
    onReset?.({ topic, partition, offset: fetchPosition.offset, reason });
  const mayReset = settings.autoOffsetReset !== 'none';
  const onOutOfRange = (partition: AssignedPartition): void => {
    const timestamp = resetTimestamp(settings, clock.nowMs());
    const { offset } = partition.fetchPosition;
    logger.warn({ partition: partitionName(partition), offset }, 'the position is not in the log');
    if (timestamp === undefined) {
      const text = `offset ${offset} of ${partitionName(partition)} is not in the log, and autoOffsetReset is none`;
      onError(partition, clientError(text, new StateError('seek to another offset first')));
    } else {
      notify(partition, 'out-of-range');
      partition.restart(timestamp);
    }
  };

  return {
    onError,
    onOutOfRange,
    onRecreated: (partition) => {
      if (mayReset) {
        logger.warn({ partition: partitionName(partition) }, 'the topic was created again: reading it from the start');
        notify(partition, 'recreated');
        partition.restart(EARLIEST);
      } else onOutOfRange(partition);
    },
    ...(onReset !== undefined && {
      onReplaced: (partition) => {
        if (!mayReset) return onOutOfRange(partition);
        logger.warn(
          { partition: partitionName(partition) },
          'the log has other records than before: reading it from the start',
        );
        notify(partition, 'truncated');
        partition.restart(EARLIEST);
      },
    }),
    onTruncated: (partition, to) => {
      const { offset } = partition.fetchPosition;
      const fields = { partition: partitionName(partition), offset, truncatedTo: to.offset };
      logger.warn(fields, 'records were lost in an unclean election');
      const text = `${partitionName(partition)} has lost the records from offset ${to.offset} to ${offset}, which this consumer has passed: seek to continue`;
      if (mayReset) {
        notify(partition, 'truncated');
        partition.seek(to);
      } else onError(partition, new ClientError('LOG_TRUNCATION', text));
    },
  };
}
