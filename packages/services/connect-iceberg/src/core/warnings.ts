/** The table properties that say why a table may differ from its source. The task's status shows them. */
import { partitionName } from '@skarab/base';
import type { PartitionOffset, PositionReset, Properties } from '@skarab/connector';
import type { Column } from './types.ts';

export const WARNING = 'skarab.connect.warning.';

const warning = (kind: string, text: string): Properties => ({ [WARNING + kind]: text });

const RESETS = {
  recreated: 'was deleted and created again',
  truncated: 'has lost records that the sink had read',
  'out-of-range': 'no longer had the next record, probably because of its retention',
};

export const ROLLED_BACK = warning(
  'rollback',
  'It was rolled back or replaced, and lacks records that the sink had committed.',
);
export const REJECTED = warning('rejected', 'It lacks a change that was rejected; see the log or the DLQ.');
export const RESTORED = warning(
  'restore',
  'It was restored and refilled. If its topic is compacted and the backup is older than delete.retention.ms, deleted rows are back.',
);
export const REPARTITIONED = warning(
  'partitions',
  'It was refilled from a topic that has gained partitions, so an old change of a key may have replaced a newer one.',
);

export const describeReset = (reset: PositionReset): string => `${partitionName(reset)} ${RESETS[reset.reason]}.`;
export const resetWarning = (reset: PositionReset): Properties => warning(reset.reason, describeReset(reset));

export const gapWarning = (start: PartitionOffset): Properties =>
  warning(
    'gap',
    `It lacks records of ${partitionName(start)} before the offset ${start.offset}, as after a drop, a restore or retention.`,
  );

/** `lost` is a column that the source has lost at the same time. */
export const columnWarning = ({ id, name }: Column, lost?: Column): Properties =>
  warning(
    `column-${id}`,
    `The values of the column ${name} in earlier rows are unknown, and so are its unchanged TOAST values${lost ? `, because it may be the renamed column ${lost.name}` : ''}. Take an incremental snapshot at the source, and then clear this warning.`,
  );
