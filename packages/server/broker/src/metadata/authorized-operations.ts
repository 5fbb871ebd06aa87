/**
 * The bit fields of authorized operations (KIP-430): bit n stands for the operation whose code is n.
 *
 * Source: org.apache.kafka.common.acl.AclOperation, org.apache.kafka.security.authorizer.AclEntry.supportedOperations.
 */
import { type AclOperation, aclNames, type ResourceType } from '@skarab/security';
import type { RequestContext } from '../dispatch/request-context.ts';

/** The value of an authorized-operations field if the client did not request the authorized operations. */
export const OPERATIONS_NOT_REQUESTED = -0x80000000;

const SUPPORTED: Partial<Record<ResourceType, readonly AclOperation[]>> = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DESCRIBE', 'DELETE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: ['CREATE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE', 'ALTER', 'DESCRIBE'],
};

/**
 * Prefetches the authorizer decisions that `authorizedOperations` needs, for many resources at once.
 *
 * @throws DecisionPending if any decision is not known yet.
 */
export function needAuthorizedOperations(context: RequestContext, type: ResourceType, names: () => string[]): void {
  for (const operation of SUPPORTED[type] ?? []) context.needDecisions(operation, type, names, 'never');
}

/** Returns a bit field of the operations that the client may perform on a resource. */
export function authorizedOperations(context: RequestContext, type: ResourceType, name: string): number {
  let bits = 0;
  for (const operation of SUPPORTED[type] ?? [])
    if (context.isAuthorized(operation, type, name, 'never')) bits |= 1 << aclNames.OPERATIONS.indexOf(operation);
  return bits;
}
