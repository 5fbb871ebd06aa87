/**
 * UnregisterBroker (64), version 0: removes the registration of a broker that will not return (KIP-500). The controller
 * handles it.
 */
import type { ControllerApi } from '@skarab/metadata';
import { newUnregisterBrokerResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const unregisterBrokerHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'unregisterBroker', 'ALTER', (_request, errorCode, _context, errorMessage) =>
    newUnregisterBrokerResponse({ errorCode, errorMessage }),
  );
