/** Compares the contents of a partition's replicas, starting at the same offset in each. This file does no I/O. */

export interface ReplicaBatch {
  readonly lastOffset: number;
  readonly crc: number;
}

export interface FetchedReplica {
  readonly nodeId: number;
  readonly highWatermark: number;
  readonly batches: readonly ReplicaBatch[];
}

export interface ReplicaComparison {
  /** The offset at which the next comparison starts. It follows the last batch that all replicas have. */
  readonly nextOffset: number;
  readonly differences: readonly string[];
  /** True if the replicas have batches with different offsets. Nothing after those batches can be compared. */
  readonly isDiverged: boolean;
}

/** Compares batches up to the high watermark of each replica. */
export function compareReplicas(
  partition: string,
  offset: number,
  replicas: readonly FetchedReplica[],
): ReplicaComparison {
  const differences: string[] = [];
  let nextOffset = offset;

  for (let at = 0; ; at++) {
    const found = replicas.flatMap(({ nodeId, highWatermark, batches }) => {
      const batch = batches[at];
      return batch === undefined || batch.lastOffset >= highWatermark ? [] : [{ nodeId, ...batch }];
    });
    const [first, ...others] = found;
    if (first === undefined || found.length < replicas.length) return { nextOffset, differences, isDiverged: false };

    for (const other of others) {
      if (other.lastOffset !== first.lastOffset) {
        differences.push(
          `partition ${partition}: replica ${first.nodeId}'s offset ${first.lastOffset} doesn't match replica ${other.nodeId}'s offset ${other.lastOffset}`,
        );
        return { nextOffset, differences, isDiverged: true };
      }
      if (other.crc !== first.crc)
        differences.push(
          `partition ${partition} has unmatched checksum at offset ${first.lastOffset}; replica ${first.nodeId}'s checksum ${first.crc}; replica ${other.nodeId}'s checksum ${other.crc}`,
        );
    }

    nextOffset = first.lastOffset + 1;
  }
}
