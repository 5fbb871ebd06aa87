/**
 * The statistics of one cleaning.
 *
 * Source: org.apache.kafka.storage.internals.log.CleanerStats.
 */
export class CleanerStats {
  /** Bytes and records read to build the offset map. */
  mapBytesRead = 0;
  mapRecordsRead = 0;
  /** Bytes and records read to be copied or removed. */
  bytesRead = 0;
  recordsRead = 0;
  bytesWritten = 0;
  recordsWritten = 0;
  /** Records without a key, which are removed. */
  invalidRecordsRead = 0;
  /** The fraction of the offset map's maximum size that was used. */
  bufferUtilization = 0;
  /** Duration of building the offset map, and of the whole cleaning. */
  mapMs = 0;
  elapsedMs = 0;
}

/** Returns the total input and output so far, to which `log.cleaner.io.max.bytes.per.second` applies. */
export function ioBytesOf(stats: CleanerStats): number {
  return stats.mapBytesRead + stats.bytesRead + stats.bytesWritten;
}
