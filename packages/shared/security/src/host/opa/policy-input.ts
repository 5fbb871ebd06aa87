/**
 * Builds the document that Open Policy Agent receives as `input`. It is the same document that the JVM Kafka authorizer
 * plugin sends, so that policies work with both.
 *
 * Source: org.openpolicyagent.kafka.OpaAuthorizer 1.5.1.
 */
import { requestHeaderVersion } from '@skarab/protocol';
import type { Action } from '../../authorizer.ts';
import { clientHostOf } from '../../client-host.ts';

/**
 * A query to the policy. `resourceName` is undefined when asking whether the operation is allowed on at least one
 * resource of the type.
 */
export type PolicyQuery = Omit<Action, 'resourceName'> & { readonly resourceName: string | undefined };

export function policyInput({ principal, host, operation, resourceType, resourceName, request, audit }: PolicyQuery) {
  const { apiKey, apiVersion, correlationId, clientId, clientSoftware } = request;

  return {
    requestContext: {
      clientAddress: clientHostOf(host),
      clientInformation: { softwareName: clientSoftware.name, softwareVersion: clientSoftware.version },
      connectionId: request.connectionId,
      header: {
        name: { clientId, correlationId, requestApiKey: apiKey, requestApiVersion: apiVersion },
        headerVersion: requestHeaderVersion(apiKey, apiVersion),
      },
      listenerName: request.listenerName,
      principal: { principalType: principal.type, name: principal.name },
      securityProtocol: request.securityProtocol,
    },
    action: {
      resourcePattern: {
        resourceType,
        name: resourceName ?? '',
        patternType: resourceName === undefined ? 'PREFIXED' : 'LITERAL',
        unknown: false,
      },
      operation,
      resourceReferenceCount: resourceName === undefined ? 0 : 1,
      logIfAllowed: audit !== 'never',
      logIfDenied: audit === 'always',
    },
  };
}
