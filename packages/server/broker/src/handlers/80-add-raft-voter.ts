/**
 * AddRaftVoter (80), versions 0-1: promotes a controller from observer to voter (KIP-853).
 *
 * v1 KIP-1186 can respond before the change is committed.
 */
import type { ControllerApi } from '@skarab/metadata';
import { newAddRaftVoterResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const addRaftVoterHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'addRaftVoter', 'ALTER', (_request, errorCode) =>
    newAddRaftVoterResponse({ errorCode }),
  );
