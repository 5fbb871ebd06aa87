/** Builds ACLs from the options of `skarab acls`. This file does no I/O. */

import { StateError } from '@skarab/base';
import { UsageError } from '@skarab/command-line';
import { aclNames, CLUSTER_NAME, formatPrincipal, parsePrincipal } from '@skarab/security';
import type { AclsContext } from './acls-options.ts';

type Arguments = AclsContext['args'];

/** A resource pattern. Its types are spelled as in `aclNames`. */
export interface AclResource {
  readonly resourceType: string;
  readonly name: string;
  readonly patternType: string;
}

export interface AclEntry {
  readonly principal: string;
  readonly host: string;
  readonly operation: string;
  readonly permissionType: string;
}

export interface AclRule {
  readonly resource: AclResource;
  readonly entries: readonly AclEntry[];
}

const CLUSTER: AclResource = { resourceType: 'CLUSTER', name: CLUSTER_NAME, patternType: 'LITERAL' };

/** Pairs of an option that names a resource and the type of that resource. */
const RESOURCE_OPTIONS = [
  ['topic', 'TOPIC'],
  ['group', 'GROUP'],
  ['transactional-id', 'TRANSACTIONAL_ID'],
  ['delegation-token', 'DELEGATION_TOKEN'],
  ['user-principal', 'USER'],
] as const;

/** The ACL operations that are valid for each resource type. Source: org.apache.kafka.security.authorizer.AclEntry. */
const OPERATIONS: Readonly<Record<string, readonly string[]>> = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DESCRIBE', 'DELETE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: ['CREATE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE', 'ALTER', 'DESCRIBE'],
  TRANSACTIONAL_ID: ['DESCRIBE', 'WRITE', 'TWO_PHASE_COMMIT'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
};

export const resourceText = ({ resourceType, name, patternType }: AclResource): string =>
  `ResourcePattern(resourceType=${resourceType}, name=${name}, patternType=${patternType})`;

export const entryText = ({ principal, host, operation, permissionType }: AclEntry): string =>
  `(principal=${principal}, host=${host}, operation=${operation}, permissionType=${permissionType})`;

/** @throws StateError */
export function selectedPatternType(args: Arguments): string {
  const text = args.value('resource-pattern-type') ?? 'literal';
  const type = text.toUpperCase();
  if (type !== 'UNKNOWN' && aclNames.PATTERN_TYPES.includes(type)) return type;
  throw new StateError(`Cannot parse argument '${text}' of option resource-pattern-type`);
}

export function selectedResources(args: Arguments): AclResource[] {
  const patternType = selectedPatternType(args);
  const resources = RESOURCE_OPTIONS.flatMap(([option, resourceType]) =>
    [...new Set(args.values(option))].map((name) => ({ resourceType, name: name.trim(), patternType })),
  );
  const hasCluster = args.has('cluster') || args.has('idempotent');
  return patternType === 'LITERAL' && hasCluster ? [...resources, CLUSTER] : resources;
}

/**
 * Returns the ACL rules that --add or --remove applies to. If no principal is given, the rules have no entries.
 *
 * @throws UsageError
 * @throws StateError
 */
export function selectedRules(args: Arguments): AclRule[] {
  const resources = selectedResources(args);
  if (resources.length === 0)
    throw new UsageError(
      'You must provide at least one resource: --topic <topic> or --cluster or --group <group> or --delegation-token <Delegation Token ID>',
    );
  const operationsOn = args.has('producer') || args.has('consumer') ? roleOperations(args) : undefined;
  const given = (args.has('operation') ? args.values('operation') : ['All']).map(parseOperation);
  const rules = resources.flatMap((resource) => {
    const operations = operationsOn === undefined ? given : operationsOn(resource);
    return operations.length === 0 ? [] : [{ resource, entries: entriesFor(args, operations) }];
  });
  for (const { resource, entries } of rules) checkOperations(resource.resourceType, entries);
  return rules;
}

/** Returns the operations that producers and consumers need. */
function roleOperations(args: Arguments): (resource: AclResource) => string[] {
  const producer: Readonly<Record<string, readonly string[]>> = {
    TOPIC: ['WRITE', 'DESCRIBE', 'CREATE'],
    TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE'],
    ...(args.has('idempotent') && { CLUSTER: ['IDEMPOTENT_WRITE'] }),
  };
  const consumer: Readonly<Record<string, readonly string[]>> = { TOPIC: ['READ', 'DESCRIBE'], GROUP: ['READ'] };
  const roles = [...(args.has('producer') ? [producer] : []), ...(args.has('consumer') ? [consumer] : [])];
  return ({ resourceType }) => [...new Set(roles.flatMap((role) => role[resourceType] ?? []))];
}

function parseOperation(text: string): string {
  const isMatch = (name: string): boolean => name.replaceAll('_', '') === text.trim().toUpperCase();
  return aclNames.OPERATIONS.find(isMatch) ?? 'UNKNOWN';
}

function entriesFor(args: Arguments, operations: readonly string[]): AclEntry[] {
  return (['allow', 'deny'] as const).flatMap((permission) => {
    const hosts = args.has(`${permission}-host`) ? args.values(`${permission}-host`) : ['*'];
    return principalsIn(args.values(`${permission}-principal`)).flatMap((principal) =>
      operations.flatMap((operation) =>
        hosts.map((host) => ({
          principal,
          host: host.trim(),
          operation,
          permissionType: permission.toUpperCase(),
        })),
      ),
    );
  });
}

/** @throws StateError */
export function principalsIn(texts: readonly string[]): string[] {
  return texts.map((text) => {
    const principal = parsePrincipal(text.trim());
    if (principal !== undefined) return formatPrincipal(principal);
    throw new StateError(`expected a string in format principalType:principalName but got ${text.trim()}`);
  });
}

function checkOperations(resourceType: string, entries: readonly AclEntry[]): void {
  const valid = [...OPERATIONS[resourceType]!, 'ALL'];
  if (!entries.every(({ operation }) => valid.includes(operation)))
    throw new UsageError(`ResourceType ${resourceType} only supports operations [${valid.join(', ')}]`);
}
