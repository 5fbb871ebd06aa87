import { GATEWAY, SCHEMA_REGISTRY } from '../core/workload/services.ts';
import type { Controller } from '../host/controller.ts';
import { connectController, connectorController } from './connect.ts';
import { kafkaController } from './kafka/kafka-controller.ts';
import { mirrorMakerController } from './mirror-makers.ts';
import { rebalanceController } from './rebalances.ts';
import { topicController } from './topics.ts';
import { userController } from './users.ts';
import { bridgeController, serviceController } from './workloads.ts';

/**
 * All controllers. The operator reconciles the kinds in this list. The list is also the source for the RBAC rules of
 * the Helm chart, the field reference of the manual, and the CRD coverage test.
 */
export const CONTROLLERS: readonly Controller[] = [
  kafkaController,
  topicController,
  userController,
  rebalanceController,
  connectController,
  connectorController,
  mirrorMakerController,
  serviceController(SCHEMA_REGISTRY),
  serviceController(GATEWAY),
  bridgeController,
];
