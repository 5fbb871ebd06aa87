/**
 * ElectLeaders (43), versions 0-2: elects preferred leaders, or unclean ones. The controller handles it.
 *
 * v1 KIP-460 unclean elections; v2 flexible.
 */
import type { ControllerApi } from '@skarab/metadata';
import { newElectLeadersResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const electLeadersHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'electLeaders', 'ALTER', (request, errorCode, context, errorMessage) =>
    newElectLeadersResponse({
      ...(context.apiVersion > 0 && { errorCode }),
      replicaElectionResults: (request.topicPartitions ?? []).map(({ topic, partitions }) => ({
        topic,
        partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage })),
      })),
    }),
  );
