/**
 * RemoveRaftVoter (81), version 0: removes a voter from the quorum (KIP-853).
 */
import type { ControllerApi } from '@skarab/metadata';
import { newRemoveRaftVoterResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const removeRaftVoterHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'removeRaftVoter', 'ALTER', (_request, errorCode) =>
    newRemoveRaftVoterResponse({ errorCode }),
  );
