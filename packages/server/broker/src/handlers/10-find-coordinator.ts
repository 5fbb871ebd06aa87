/**
 * FindCoordinator (10), versions 0-6: finds the broker that coordinates a group, a transactional ID or a share
 * partition. Creates the internal topic if it is missing.
 *
 * v1 key types; v3 flexible; v4 KIP-699 several keys; v5 KIP-890 TRANSACTION_ABORTABLE; v6 KIP-932 share partition
 * keys.
 */
import { parseSharePartitionKey, type SharePartitionKey } from '@skarab/coordinator';
import {
  ApiError,
  defaultErrorMessage,
  ErrorCode,
  type FindCoordinatorResponseCoordinator,
  findCoordinatorApi,
  newFindCoordinatorResponse,
  newFindCoordinatorResponseCoordinator,
} from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { handleEach } from '../dispatch/handle-each.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import type { AutoTopicCreation } from '../metadata/auto-topic-creation.ts';
import {
  CONSUMER_OFFSETS_TOPIC,
  SHARE_GROUP_STATE_TOPIC,
  TRANSACTION_STATE_TOPIC,
} from '../metadata/internal-topics.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';

const GROUP_KEY = 0;
const TRANSACTION_KEY = 1;
const SHARE_KEY = 2;
const SEVERAL_KEYS_VERSION = 4;
const SHARE_KEYS_VERSION = 6;
const NO_NODE = { nodeId: -1, host: '', port: -1 };

interface FindCoordinatorDependencies {
  readonly metadata: MetadataCache;
  readonly autoTopicCreation: AutoTopicCreation;
  readonly partitionForGroup: (groupId: string) => number;
  readonly partitionForTransaction: (transactionalId: string) => number;
  readonly partitionForShare: (key: SharePartitionKey) => number;
}

interface Found {
  readonly errorCode: ErrorCode;
  readonly node: { readonly nodeId: number; readonly host: string; readonly port: number };
}

export function findCoordinatorHandler(deps: FindCoordinatorDependencies): HandlerOf<typeof findCoordinatorApi> {
  return {
    api: findCoordinatorApi,
    handle: async (context, request) => {
      if (context.apiVersion >= SEVERAL_KEYS_VERSION) {
        const coordinators = await handleEach(
          context,
          request.coordinatorKeys,
          (key) => {
            const { errorCode, node } = find(deps, context, request.keyType, key);
            const { nodeId, host, port } = node;
            return newFindCoordinatorResponseCoordinator({ key, errorCode, nodeId, host, port });
          },
          failedCoordinator,
        );
        return newFindCoordinatorResponse({ coordinators });
      }

      const { errorCode, node } = find(deps, context, request.keyType, request.key);
      return newFindCoordinatorResponse({
        errorCode,
        errorMessage: errorCode === ErrorCode.NONE ? 'NONE' : defaultErrorMessage(errorCode),
        nodeId: node.nodeId,
        host: node.host,
        port: node.port,
      });
    },
    failure: (request, errorCode, context) => {
      if (context.apiVersion < SEVERAL_KEYS_VERSION) return newFindCoordinatorResponse(failureOf(errorCode));
      const coordinators = request.coordinatorKeys.map((key) => failedCoordinator(key, errorCode));
      return newFindCoordinatorResponse({ coordinators });
    },
  };
}

function failureOf(errorCode: ErrorCode) {
  return { errorCode, errorMessage: defaultErrorMessage(errorCode), nodeId: -1, port: -1 };
}

function failedCoordinator(key: string, errorCode: ErrorCode): FindCoordinatorResponseCoordinator {
  return newFindCoordinatorResponseCoordinator({ key, ...failureOf(errorCode) });
}

/** Returns the partition of an internal topic that stores a key, or an error code. */
function placeOf(
  deps: FindCoordinatorDependencies,
  context: RequestContext,
  type: number,
  key: string,
): { readonly topic: string; readonly partition: number } | ErrorCode {
  switch (type) {
    case GROUP_KEY:
      if (!context.isAuthorized('DESCRIBE', 'GROUP', key)) return ErrorCode.GROUP_AUTHORIZATION_FAILED;
      return { topic: CONSUMER_OFFSETS_TOPIC, partition: deps.partitionForGroup(key) };
    case TRANSACTION_KEY:
      if (!context.isAuthorized('DESCRIBE', 'TRANSACTIONAL_ID', key))
        return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      return { topic: TRANSACTION_STATE_TOPIC, partition: deps.partitionForTransaction(key) };
    case SHARE_KEY: {
      if (context.apiVersion < SHARE_KEYS_VERSION) return ErrorCode.INVALID_REQUEST;
      if (!context.isAuthorizedForCluster('CLUSTER_ACTION')) throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      const share = parseSharePartitionKey(key);
      if (share === null) return ErrorCode.INVALID_REQUEST;
      return { topic: SHARE_GROUP_STATE_TOPIC, partition: deps.partitionForShare(share) };
    }
    default:
      throw new ApiError(ErrorCode.INVALID_REQUEST);
  }
}

function find(deps: FindCoordinatorDependencies, context: RequestContext, type: number, key: string): Found {
  const place = placeOf(deps, context, type, key);
  if (typeof place === 'number') return { errorCode: place, node: NO_NODE };
  const { metadata, autoTopicCreation } = deps;
  const topic = metadata.topic(place.topic);
  if (topic === undefined) {
    autoTopicCreation.request([place.topic]);
    return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, node: NO_NODE };
  }
  const leader = topic.partitions[place.partition]?.leader ?? -1;
  const node = metadata.endpoint(leader, context.listenerName);
  return node === undefined
    ? { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, node: NO_NODE }
    : { errorCode: ErrorCode.NONE, node };
}
