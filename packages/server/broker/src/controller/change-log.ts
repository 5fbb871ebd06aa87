/**
 * Logs each change that a client makes to the cluster, and who made it. Runs on the active controller.
 *
 * Values of configurations and credentials are not logged, because they may be secret. Changes that no client requested
 * are logged by cluster-events.ts.
 */
import { type Logger, listed } from '@skarab/base';
import {
  type AnyControllerCall,
  type ControllerApi,
  type ControllerMethodName,
  type ControllerRequest,
  type ControllerRequestContext,
  type ControllerResponse,
  createControllerApi,
  ElectionType,
} from '@skarab/metadata';
import { type AclCreation, ErrorCode } from '@skarab/protocol';
import { aclNames, formatPrincipal } from '@skarab/security';

interface Change<M extends ControllerMethodName> {
  readonly text: string;
  /** Returns a description of each thing that the request has changed. The list is empty if the request failed. */
  readonly subjects: (request: ControllerRequest<M>, response: ControllerResponse<M>) => readonly string[];
}

interface Outcome {
  readonly errorCode: ErrorCode;
}

const isDone = ({ errorCode }: Outcome): boolean => errorCode === ErrorCode.NONE;
/** Returns the requested items that succeeded. Results are matched to items by index. */
const done = <Item>(items: readonly Item[], results: readonly Outcome[]): Item[] =>
  items.filter((_, i) => results[i] !== undefined && isDone(results[i]));

/**
 * Describes each resource that an AlterConfigs or IncrementalAlterConfigs request changed, and names its changed
 * configurations.
 */
function changedConfigs(
  { resources, validateOnly }: ControllerRequest<'alterConfigs' | 'incrementalAlterConfigs'>,
  { responses }: ControllerResponse<'alterConfigs' | 'incrementalAlterConfigs'>,
): string[] {
  if (validateOnly) return [];
  const altered = new Set(responses.filter(isDone).map((one) => `${one.resourceType} ${one.resourceName}`));
  return resources
    .filter((one) => altered.has(`${one.resourceType} ${one.resourceName}`))
    .map(({ resourceName, configs }) => {
      const names = configs.map(({ name }) => name).join(', ');
      return `${resourceName === '' ? 'all brokers' : resourceName}: ${names}`;
    });
}

/**
 * Returns the token's expiry time, which identifies a delegation token request in the log. The only other identifier is
 * the token itself, which must stay secret.
 */
function tokenExpiry(_request: object, response: ControllerResponse<'renewDelegationToken'>): string[] {
  return isDone(response) ? [`valid until ${new Date(Number(response.expiryTimestampMs)).toISOString()}`] : [];
}

const changes: { readonly [M in ControllerMethodName]?: Change<M> } = {
  createTopics: {
    text: 'topics created',
    subjects: ({ validateOnly }, { topics }) => (validateOnly ? [] : topics.filter(isDone).map(({ name }) => name)),
  },
  deleteTopics: {
    text: 'topics deleted',
    subjects: (_request, { responses }) => responses.filter(isDone).map(({ name, topicId }) => name ?? topicId),
  },
  createPartitions: {
    text: 'partitions added',
    subjects: ({ topics, validateOnly }, { results }) => {
      const added = new Set(results.filter(isDone).map(({ name }) => name));
      const grown = validateOnly ? [] : topics.filter(({ name }) => added.has(name));
      return grown.map(({ name, count }) => `${name}: now ${count}`);
    },
  },
  alterConfigs: { text: 'configurations changed', subjects: changedConfigs },
  incrementalAlterConfigs: { text: 'configurations changed', subjects: changedConfigs },
  alterClientQuotas: {
    text: 'quotas changed',
    subjects: ({ entries, validateOnly }, response) =>
      (validateOnly ? [] : done(entries, response.entries)).map(({ entity, ops }) => {
        const client = entity.map(({ entityType, entityName }) => `${entityType} ${entityName ?? '(default)'}`);
        return `${client.join(', ')}: ${ops.map(({ key, value, remove }) => `${key}=${remove ? 'none' : value}`).join(', ')}`;
      }),
  },
  createAcls: {
    text: 'ACLs created',
    subjects: ({ creations }, { results }) =>
      done(creations, results).map((acl) => aclText(acl, acl.resourcePatternType)),
  },
  deleteAcls: {
    text: 'ACLs deleted',
    subjects: (_request, { filterResults }) =>
      filterResults.flatMap(({ matchingAcls }) =>
        matchingAcls.filter(isDone).map((acl) => aclText(acl, acl.patternType)),
      ),
  },
  alterUserScramCredentials: {
    text: 'passwords changed',
    subjects: (_request, { results }) => results.filter(isDone).map(({ user }) => user),
  },
  updateFeatures: {
    text: 'feature levels changed',
    subjects: ({ featureUpdates, validateOnly }, response) =>
      validateOnly || !isDone(response)
        ? []
        : featureUpdates.map(({ feature, maxVersionLevel }) => `${feature}=${maxVersionLevel}`),
  },
  alterPartitionReassignments: {
    text: 'reassignments requested',
    subjects: ({ topics }, response) =>
      isDone(response)
        ? topics.flatMap(({ name, partitions }) => partitions.map(({ partitionIndex }) => `${name}-${partitionIndex}`))
        : [],
  },
  electLeaders: {
    text: 'leader elections requested',
    subjects: ({ electionType }, { replicaElectionResults }) =>
      replicaElectionResults.flatMap(({ topic, partitionResult }) =>
        partitionResult
          .filter(isDone)
          .map(
            ({ partitionId }) =>
              `${topic}-${partitionId}${electionType === ElectionType.PREFERRED ? '' : ' (unclean)'}`,
          ),
      ),
  },
  createDelegationToken: {
    text: 'delegation token created',
    subjects: (_request, response) =>
      isDone(response) ? [`${response.tokenId} for ${response.principalType}:${response.principalName}`] : [],
  },
  renewDelegationToken: { text: 'delegation token renewed', subjects: tokenExpiry },
  expireDelegationToken: { text: 'delegation token expires earlier', subjects: tokenExpiry },
  addRaftVoter: {
    text: 'controller added to the quorum',
    subjects: ({ voterId }, response) => (isDone(response) ? [String(voterId)] : []),
  },
  removeRaftVoter: {
    text: 'controller removed from the quorum',
    subjects: ({ voterId }, response) => (isDone(response) ? [String(voterId)] : []),
  },
  unregisterController: {
    text: 'controller unregistered',
    subjects: ({ controllerId }, response) => (isDone(response) ? [String(controllerId)] : []),
  },
  unregisterBroker: {
    text: 'broker unregistered',
    subjects: ({ brokerId }, response) => (isDone(response) ? [String(brokerId)] : []),
  },
};

function aclText(acl: Omit<AclCreation, 'resourcePatternType'>, patternType: number): string {
  const { OPERATIONS, PATTERN_TYPES, PERMISSION_TYPES, RESOURCE_TYPES } = aclNames;
  const resource = `${RESOURCE_TYPES[acl.resourceType]}:${PATTERN_TYPES[patternType]}:${acl.resourceName}`;
  return `${PERMISSION_TYPES[acl.permissionType]} ${OPERATIONS[acl.operation]} to ${acl.principal} from ${acl.host} on ${resource}`;
}

/** Wraps the controller so that the changes that clients request are logged. */
export function withChangeLog(controller: ControllerApi, logger: Logger): ControllerApi {
  return createControllerApi((name) => {
    const call = controller[name] as AnyControllerCall;
    const change = changes[name] as Change<ControllerMethodName> | undefined;
    if (change === undefined) return call;
    return async (context, request, ...access) => {
      const response = await call(context, request, ...access);
      const subjects = change.subjects(request as never, response as never);
      if (subjects.length > 0) logger.info({ ...authorOf(context), changes: listed(subjects) }, change.text);
      return response;
    };
  });
}

/**
 * Returns the log fields that say who made a change. Requests without an origin come from the nodes themselves, for
 * example to create a topic on demand.
 */
function authorOf({ origin }: ControllerRequestContext): object {
  return origin === undefined ? {} : { by: formatPrincipal(origin.principal), from: origin.host };
}
