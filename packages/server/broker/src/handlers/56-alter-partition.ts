/**
 * AlterPartition (56), versions 2-3: the leader of a partition changes its ISR (KIP-497).
 *
 * v2 topic IDs; v3 KIP-966 broker epochs of the ISR. A leader can also ask for a higher leader epoch, in a tagged field
 * of Skarab's own.
 */
import type { ControllerApi } from '@skarab/metadata';
import { newAlterPartitionResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const alterPartitionHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'alterPartition', 'CLUSTER_ACTION', (_request, errorCode) =>
    newAlterPartitionResponse({ errorCode }),
  );
