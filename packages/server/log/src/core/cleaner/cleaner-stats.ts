/**
 * The statistics of one cleaning.
 *
 * Source: org.apache.kafka.storage.internals.log.CleanerStats.
 */
export interface CleanerStats {
  /** Bytes and records read to build the offset map. */
  mapBytesRead: number;
  mapRecordsRead: number;
  /** Bytes and records read to be copied or removed. */
  bytesRead: number;
  recordsRead: number;
  bytesWritten: number;
  recordsWritten: number;
  /** Records without a key, which are removed. */
  invalidRecordsRead: number;
  /** The fraction of the offset map's maximum size that was used. */
  bufferUtilization: number;
  /** Duration of building the offset map, and of the whole cleaning. */
  mapMs: number;
  elapsedMs: number;
}

export function newCleanerStats(): CleanerStats {
  return {
    mapBytesRead: 0,
    mapRecordsRead: 0,
    bytesRead: 0,
    recordsRead: 0,
    bytesWritten: 0,
    recordsWritten: 0,
    invalidRecordsRead: 0,
    bufferUtilization: 0,
    mapMs: 0,
    elapsedMs: 0,
  };
}

/** Returns the total input and output so far, to which `log.cleaner.io.max.bytes.per.second` applies. */
export function ioBytesOf(stats: CleanerStats): number {
  return stats.mapBytesRead + stats.bytesRead + stats.bytesWritten;
}
