/**
 * ListPartitionReassignments (46), version 0: lists the partition reassignments in progress (KIP-455). The controller
 * handles it.
 */
import type { ControllerApi } from '@skarab/metadata';
import { newListPartitionReassignmentsResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const listPartitionReassignmentsHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'listPartitionReassignments', 'DESCRIBE', (_request, errorCode) =>
    newListPartitionReassignmentsResponse({ errorCode }),
  );
