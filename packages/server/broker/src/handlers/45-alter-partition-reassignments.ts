/**
 * AlterPartitionReassignments (45), versions 0-1: starts, changes or cancels partition reassignments (KIP-455). The
 * controller handles it.
 *
 * v1 allowReplicationFactorChange.
 */
import type { ControllerApi } from '@skarab/metadata';
import { newAlterPartitionReassignmentsResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const alterPartitionReassignmentsHandler = (controller: ControllerApi) =>
  controllerHandler(
    controller,
    'alterPartitionReassignments',
    'ALTER',
    ({ topics }, errorCode, _context, errorMessage) => {
      const responses = topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, errorMessage })),
      }));
      return newAlterPartitionReassignmentsResponse({ errorCode, errorMessage, responses });
    },
  );
