/**
 * ElectLeaders (43), versions 0-2: elects preferred leaders, or unclean ones. The controller handles it.
 *
 * v1 KIP-460 unclean elections; v2 flexible. A repair can name the leader, with an election type that only Skarab
 * knows. For that type, CLUSTER_ACTION is enough.
 */
import type { ControllerApi } from '@skarab/metadata';
import { electLeadersApi, newElectLeadersResponse } from '@skarab/protocol';
import { DESIGNATED_ELECTION } from '@skarab/protocol/repair';
import { authorizedCall } from '../controller/controller-handler.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export const electLeadersHandler = (controller: ControllerApi): HandlerOf<typeof electLeadersApi> => ({
  api: electLeadersApi,
  handle: (context, request) => {
    const isBroker =
      request.electionType === DESIGNATED_ELECTION && context.isAuthorizedForCluster('CLUSTER_ACTION', 'if allowed');
    return authorizedCall(controller, 'electLeaders', isBroker ? 'CLUSTER_ACTION' : 'ALTER')(context, request);
  },
  failure: (request, errorCode, context, errorMessage) =>
    newElectLeadersResponse({
      ...(context.apiVersion > 0 && { errorCode }),
      replicaElectionResults: (request.topicPartitions ?? []).map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage })),
      })),
    }),
});
