/**
 * AssignReplicasToDirs (73), version 0: a broker reports in which log directories its replicas are (KIP-858).
 */
import type { ControllerApi } from '@skarab/metadata';
import { newAssignReplicasToDirsResponse } from '@skarab/protocol';
import { controllerHandler } from '../controller/controller-handler.ts';

export const assignReplicasToDirsHandler = (controller: ControllerApi) =>
  controllerHandler(controller, 'assignReplicasToDirs', 'CLUSTER_ACTION', (_request, errorCode) =>
    newAssignReplicasToDirsResponse({ errorCode }),
  );
