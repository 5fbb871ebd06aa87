/**
 * Groups adjacent segments, so that each group is cleaned into one new segment and repeated cleaning does not leave
 * many tiny segments.
 *
 * Source: org.apache.kafka.storage.internals.log.Cleaner (groupSegmentsBySize).
 */
import type { SegmentToClean } from './cleaning-task.ts';

/** The limits of a segment. */
interface SegmentLimits {
  readonly segmentBytes: number;
  readonly segmentIndexBytes: number;
  /** The end of the range to clean, exclusive. */
  readonly upperBoundOffset: number;
}

const MAX_RELATIVE_OFFSET = 0x7fffffff;

/**
 * Splits the segments into non-empty groups. The total size of each group before cleaning is within the limits of one
 * segment.
 */
export function groupSegments(segments: readonly SegmentToClean[], limits: SegmentLimits): SegmentToClean[][] {
  const { segmentBytes, segmentIndexBytes } = limits;
  const groups: SegmentToClean[][] = [];
  // The combined sizes of the last group, as if it were one segment.
  let merged: SegmentToClean | undefined;

  for (const [index, segment] of segments.entries()) {
    // The base offset of the next segment is the only known upper bound of this segment's offsets.
    const lastOffset = (segments[index + 1]?.baseOffset ?? limits.upperBoundOffset) - 1;
    merged &&= withSizesOf(merged, segment);

    const fits =
      merged !== undefined &&
      merged.size <= segmentBytes &&
      Math.max(merged.offsetIndexSize, merged.timeIndexSize) <= segmentIndexBytes &&
      // An empty segment adds no offsets.
      (segment.size === 0 || lastOffset - merged.baseOffset <= MAX_RELATIVE_OFFSET);
    if (!fits) {
      merged = segment;
      groups.push([]);
    }

    groups.at(-1)!.push(segment);
  }

  return groups;
}

function withSizesOf(merged: SegmentToClean, { size, offsetIndexSize, timeIndexSize }: SegmentToClean): SegmentToClean {
  return {
    ...merged,
    size: merged.size + size,
    offsetIndexSize: merged.offsetIndexSize + offsetIndexSize,
    timeIndexSize: merged.timeIndexSize + timeIndexSize,
  };
}
