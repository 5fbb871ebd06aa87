/** All files that a broker keeps but does not serve: quarantined records, and metadata that was rolled back. */
import { StorageError } from '@skarab/base';
import type { LogManager } from '@skarab/log';
import { ErrorCode } from '@skarab/protocol';
import type { QuarantineReport } from '@skarab/protocol/repair';
import { baseName, parentOf } from '@skarab/storage';
import type { BrokerReplication } from '../node/broker-replication.ts';
import type { MetadataRollback } from './metadata-rollback.ts';

export interface QuarantineOwners {
  readonly logs: LogManager;
  readonly rollback?: MetadataRollback | undefined;
}

export function listQuarantined({ logs, rollback }: QuarantineOwners): QuarantineReport[] {
  const records = logs
    .quarantined()
    .map(({ topic, partition, logDir, name, sizeInBytes, quarantinedAtMs, reason }) => ({
      topic,
      partition,
      path: `${logDir}/${name}`,
      bytes: sizeInBytes,
      sinceMs: quarantinedAtMs,
      reason,
    }));
  return rollback?.report === undefined ? records : [rollback.report, ...records];
}

/** Deletes a directory that `listQuarantined` returns. Any other path is LOG_DIR_NOT_FOUND. */
export async function discardQuarantined(
  { logs, rollback }: QuarantineOwners,
  { replicas, manager }: BrokerReplication,
  path: string,
): Promise<ErrorCode> {
  try {
    if (rollback?.report?.path !== path) {
      const isRemoved = await logs.removeQuarantined({ logDir: parentOf(path), name: baseName(path) });
      return isRemoved ? ErrorCode.NONE : ErrorCode.LOG_DIR_NOT_FOUND;
    }

    await rollback.discard();
    for (const topic of replicas.topics()) manager.onTopicConfigChanged(topic);
    return ErrorCode.NONE;
  } catch (error) {
    if (error instanceof StorageError) return ErrorCode.KAFKA_STORAGE_ERROR;
    throw error;
  }
}
