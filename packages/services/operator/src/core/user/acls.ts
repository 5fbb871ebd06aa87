/** Converts the ACL rules and quotas of a KafkaUser to Kafka's ACL bindings and quota names. */
import type { AclBinding } from '@skarab/client';
import { InvalidResourceError } from '../conditions.ts';
import { canonicalJson } from '../objects.ts';
import type { AclRule, UserSpec } from './resource.ts';

const QUOTAS = ['producerByteRate', 'consumerByteRate', 'requestPercentage', 'controllerMutationRate'];

const snakeCase = (name: string): string => name.replace(/(?<=[a-z])[A-Z]/g, '_$&').toLowerCase();

/**
 * Converts a KafkaUser's ACL rules into one ACL binding per operation.
 *
 * @throws InvalidResourceError
 */
export function buildAclBindings(username: string, rules: readonly AclRule[] = []): AclBinding[] {
  return rules.flatMap(({ type = 'allow', resource, host = '*', operations }) => {
    const isCluster = resource.type === 'cluster';
    if (!isCluster && !resource.name)
      throw new InvalidResourceError(`An ACL for a ${resource.type} needs a name. Use "*" for all.`);
    if (!Array.isArray(operations)) throw new InvalidResourceError('Each ACL needs a list of operations.');
    return operations.map((operation) => ({
      resourceType: snakeCase(resource.type).toUpperCase() as AclBinding['resourceType'],
      resourceName: isCluster ? 'kafka-cluster' : resource.name!,
      patternType: resource.patternType === 'prefix' && !isCluster ? 'PREFIXED' : 'LITERAL',
      principal: `User:${username}`,
      host,
      operation: snakeCase(operation).toUpperCase() as AclBinding['operation'],
      permissionType: type === 'deny' ? 'DENY' : 'ALLOW',
    }));
  });
}

function without(acls: readonly AclBinding[], others: readonly AclBinding[]): AclBinding[] {
  const left = new Map(acls.map((acl) => [canonicalJson(acl), acl]));
  for (const acl of others) left.delete(canonicalJson(acl));
  return [...left.values()];
}

export interface AclStep {
  readonly type: 'create' | 'delete';
  readonly acls: readonly AclBinding[];
}

/**
 * Returns the ACL changes in a safe order. If both the old and the new ACLs forbid an operation, it is also forbidden
 * after every step in between.
 */
export function aclSteps(wanted: readonly AclBinding[], existing: readonly AclBinding[]): AclStep[] {
  const added = without(wanted, existing);
  const removed = without(existing, wanted);
  const only = (acls: readonly AclBinding[], type: string) =>
    acls.filter(({ permissionType }) => permissionType === type);
  const steps: AclStep[] = [
    { type: 'create', acls: only(added, 'DENY') },
    { type: 'create', acls: only(added, 'ALLOW') },
    { type: 'delete', acls: only(removed, 'ALLOW') },
    { type: 'delete', acls: only(removed, 'DENY') },
  ];
  return steps.filter(({ acls }) => acls.length > 0);
}

/** Returns all quotas by Kafka's names, with null for those that are not set. */
export const toKafkaQuotas = (quotas: UserSpec['quotas'] = {}): Record<string, number | null> =>
  Object.fromEntries(QUOTAS.map((name) => [snakeCase(name), quotas[name] ?? null]));
