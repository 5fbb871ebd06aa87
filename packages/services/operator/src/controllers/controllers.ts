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
 * All controllers. Adding one here reconciles its kind, adds its RBAC rules to the Helm chart, and lists its fields in
 * the manual and in the CRD coverage test.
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
