/**
 * AllocateProducerIds (67), version 0: reserves a block of 1,000 producer IDs for a broker (KIP-730).
 */
import type { ControllerApi } from '@skarab/metadata';
import { newAllocateProducerIdsResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const allocateProducerIdsHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'allocateProducerIds', 'CLUSTER_ACTION', (_request, errorCode) =>
    newAllocateProducerIdsResponse({ errorCode }),
  );
