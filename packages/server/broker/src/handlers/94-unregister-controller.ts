/**
 * UnregisterController (94), version 0: removes the registration of a controller that will not return (KIP-1312). The
 * controller handles it.
 */
import type { ControllerApi } from '@skarab/metadata';
import { newUnregisterControllerResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const unregisterControllerHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'unregisterController', 'ALTER', (_request, errorCode, _context, errorMessage) =>
    newUnregisterControllerResponse({ errorCode, errorMessage }),
  );
