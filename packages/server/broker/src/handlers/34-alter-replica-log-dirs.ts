/**
 * AlterReplicaLogDirs (34), versions 1-2: moves replicas between the log directories of this broker (KIP-113). The move
 * continues after the response, and DescribeLogDirs reports its progress.
 *
 * v2 flexible. With a tagged field that only Skarab knows, the request deletes a quarantined directory instead.
 */
import { StorageError } from '@skarab/base';
import { canHaveFuture, type LogManager } from '@skarab/log';
import {
  type AlterReplicaLogDirsRequest,
  type AlterReplicaLogDirsResponse,
  alterReplicaLogDirsApi,
  ErrorCode,
  newAlterReplicaLogDirsResponse,
} from '@skarab/protocol';
import { asksToDiscard } from '@skarab/protocol/repair';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { DirectoryMover } from '../replica/directory-mover.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';

interface AlterReplicaLogDirsDependencies {
  readonly logs: LogManager;
  readonly metadata: MetadataCache;
  readonly replicas: ReplicaSet;
  readonly mover: DirectoryMover;
  readonly isCordoned: (directory: string) => boolean;
  readonly discard: (quarantinedPath: string) => Promise<ErrorCode>;
}

export function alterReplicaLogDirsHandler(
  deps: AlterReplicaLogDirsDependencies,
): HandlerOf<typeof alterReplicaLogDirsApi> {
  return {
    api: alterReplicaLogDirsApi,
    handle: (context, request) => {
      if (!context.isAuthorizedForCluster('ALTER'))
        return respond(request, () => ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      if (!asksToDiscard(request))
        return respond(request, (path, topic, partition) => move(deps, path, topic, partition));
      if (request.dirs.length !== 1) return respond(request, () => ErrorCode.INVALID_REQUEST);
      return deps.discard(request.dirs[0]!.path).then((errorCode) => respond(request, () => errorCode));
    },
    failure: (request, errorCode) => respond(request, () => errorCode),
  };
}

function respond(
  request: AlterReplicaLogDirsRequest,
  errorOf: (path: string, topic: string, partition: number) => ErrorCode,
): AlterReplicaLogDirsResponse {
  const results = new Map<string, { partitionIndex: number; errorCode: ErrorCode }[]>();
  for (const { path, topics } of request.dirs) {
    for (const { name, partitions } of topics) {
      const outcomes = results.get(name) ?? [];
      for (const partitionIndex of partitions)
        outcomes.push({ partitionIndex, errorCode: errorOf(path, name, partitionIndex) });
      results.set(name, outcomes);
    }
  }
  return newAlterReplicaLogDirsResponse({
    results: [...results].map(([topicName, partitions]) => ({ topicName, partitions })),
  });
}

function move(
  { logs, metadata, replicas, mover, isCordoned }: AlterReplicaLogDirsDependencies,
  path: string,
  topic: string,
  index: number,
): ErrorCode {
  if (!canHaveFuture({ topic, partition: index })) return ErrorCode.INVALID_TOPIC_EXCEPTION;
  const known = logs.directories.describe().some((directory) => directory.path === path);
  if (!known) return ErrorCode.LOG_DIR_NOT_FOUND;
  if (!logs.isOnline(path)) return ErrorCode.KAFKA_STORAGE_ERROR;
  if (isCordoned(path)) return ErrorCode.INVALID_REPLICA_ASSIGNMENT;

  const partition = replicas.get(topic, index);
  if (partition === undefined) {
    // This broker does not have the replica yet. Remember the directory, so that the replica is created there if it is
    // assigned later.
    logs.directories.prefer({ topic, partition: index }, path);
    const isKnown = metadata.topic(topic)?.partitions[index] !== undefined;
    return isKnown ? ErrorCode.REPLICA_NOT_AVAILABLE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  }
  if (partition.isOffline) return ErrorCode.KAFKA_STORAGE_ERROR;

  try {
    mover.move(partition, path);
    return ErrorCode.NONE;
  } catch (error) {
    if (error instanceof StorageError) return ErrorCode.KAFKA_STORAGE_ERROR;
    throw error;
  }
}
