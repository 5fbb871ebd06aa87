/** Helpers that tell the controller who sent a request and what that client is authorized to do. */
import { ConfigResourceType } from '@skarab/config';
import type {
  AlterConfigsAccess,
  ControllerRequestContext,
  CreateTopicsAccess,
  DeleteTopicsAccess,
  RequestOrigin,
} from '@skarab/metadata';
import { type CreateTopicsRequest, type DeleteTopicsRequest, ErrorCode } from '@skarab/protocol';
import { CLUSTER_NAME, isAnonymous } from '@skarab/security';
import type { RequestContext } from '../dispatch/request-context.ts';

/**
 * The resource types whose configurations are authorized by resource name. The configurations of all other types need a
 * permission on the cluster.
 */
const NAMED_RESOURCES: ReadonlySet<number> = new Set([ConfigResourceType.TOPIC, ConfigResourceType.GROUP]);

export function controllerContext(context: RequestContext): ControllerRequestContext {
  return { requestVersion: context.apiVersion, origin: originOf(context) };
}

/** Returns the principal, host and client ID of the client that sent a request. */
export function originOf({ principal, host, clientId }: RequestContext): RequestOrigin {
  return { principal, host, clientId };
}

/**
 * Returns whether a request may create or manage delegation tokens. The client must have authenticated, and must not
 * have used a delegation token to do so.
 * Source: kafka.server.KafkaApis.allowTokenRequests, kafka.server.ControllerApis.allowTokenRequests.
 */
export function mayRequestTokens({ isForwarded, connection, principal }: RequestContext): boolean {
  const { sasl, tls } = connection;
  const hasCertificate = tls !== undefined && !isAnonymous(tls.principal);
  return (isForwarded || sasl !== undefined || hasCertificate) && principal.isTokenAuthenticated !== true;
}

export function createTopicsAccess(context: RequestContext, { topics }: CreateTopicsRequest): CreateTopicsAccess {
  const names = (): string[] => topics.map(({ name }) => name);
  const mayCreateAll = context.isAuthorizedForCluster('CREATE', 'if allowed');
  if (!mayCreateAll) context.needDecisions('CREATE', 'TOPIC', names);
  context.needDecisions('DESCRIBE_CONFIGS', 'TOPIC', names, 'if allowed');
  return {
    mayCreate: (topic) => mayCreateAll || context.isAuthorized('CREATE', 'TOPIC', topic),
    mayRestore: mayCreateAll,
    mayDescribeConfigs: (topic) => context.isAuthorized('DESCRIBE_CONFIGS', 'TOPIC', topic, 'if allowed'),
  };
}

export function deleteTopicsAccess(context: RequestContext, request: DeleteTopicsRequest): DeleteTopicsAccess {
  const names = (): string[] => [...request.topicNames, ...request.topics.flatMap(({ name }) => name ?? [])];
  const mayDeleteAll = context.isAuthorizedForCluster('DELETE', 'if allowed');
  if (!mayDeleteAll) {
    context.needDecisions('DESCRIBE', 'TOPIC', names);
    context.needDecisions('DELETE', 'TOPIC', () =>
      names().filter((name) => context.isRemotelyAuthorized && context.isAuthorized('DESCRIBE', 'TOPIC', name)),
    );
  }
  return {
    mayDelete: (topic) => mayDeleteAll || context.isAuthorized('DELETE', 'TOPIC', topic),
    mayDescribe: (topic) => mayDeleteAll || context.isAuthorized('DESCRIBE', 'TOPIC', topic),
  };
}

export function alterConfigsAccess(
  context: RequestContext,
  resources: readonly { readonly resourceType: number; readonly resourceName: string }[],
): AlterConfigsAccess {
  const namesOf = (type: ConfigResourceType) => (): string[] =>
    resources.flatMap(({ resourceType, resourceName }) => (resourceType === type ? resourceName : []));
  context.needDecisions('ALTER_CONFIGS', 'TOPIC', namesOf(ConfigResourceType.TOPIC));
  context.needDecisions('ALTER_CONFIGS', 'GROUP', namesOf(ConfigResourceType.GROUP));
  const isForCluster = resources.some(({ resourceType }) => !NAMED_RESOURCES.has(resourceType));
  context.needDecisions('ALTER_CONFIGS', 'CLUSTER', () => (isForCluster ? [CLUSTER_NAME] : []));

  return {
    reasonForbidden: ({ type, name }) => {
      const unless = (isAllowed: boolean, code: ErrorCode) => (isAllowed ? null : { code, message: null });
      if (type === ConfigResourceType.TOPIC)
        return unless(context.isAuthorized('ALTER_CONFIGS', 'TOPIC', name), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
      if (type === ConfigResourceType.GROUP)
        return unless(context.isAuthorized('ALTER_CONFIGS', 'GROUP', name), ErrorCode.GROUP_AUTHORIZATION_FAILED);
      return unless(context.isAuthorizedForCluster('ALTER_CONFIGS'), ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
    },
    forwarded: true,
  };
}
