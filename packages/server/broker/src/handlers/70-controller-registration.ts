/**
 * ControllerRegistration (70), version 0: registers the listeners and features of a controller (KIP-919).
 */
import type { ControllerApi } from '@skarab/metadata';
import { newControllerRegistrationResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const controllerRegistrationHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'registerController', 'CLUSTER_ACTION', (_request, errorCode) =>
    newControllerRegistrationResponse({ errorCode }),
  );
