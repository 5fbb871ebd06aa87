/**
 * BrokerRegistration (62), versions 0-4: registers a broker, which gets a new epoch (KIP-631).
 *
 * v2 KIP-858 log directories; v3 KIP-966 previous broker epoch; v4 KIP-1022 features whose versions begin at 0.
 */
import type { ControllerApi } from '@skarab/metadata';
import { newBrokerRegistrationResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const brokerRegistrationHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'registerBroker', 'CLUSTER_ACTION', (_request, errorCode) =>
    newBrokerRegistrationResponse({ errorCode }),
  );
