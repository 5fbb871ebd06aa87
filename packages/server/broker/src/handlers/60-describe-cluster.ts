/**
 * DescribeCluster (60), versions 0-2: returns the brokers or the controllers of the cluster, with their addresses.
 *
 * v1 KIP-919 endpoint types: broker listeners describe brokers only, controller listeners controllers only; v2 KIP-1073
 * fenced brokers on request.
 */
import {
  ApiError,
  type DescribeClusterResponse,
  describeClusterApi,
  ErrorCode,
  newDescribeClusterResponse,
} from '@skarab/protocol';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { authorizedOperations, OPERATIONS_NOT_REQUESTED } from '../metadata/authorized-operations.ts';
import type { NodeEndpoint } from '../metadata/metadata-cache.ts';

const ENDPOINT_BROKERS = 1;
const ENDPOINT_CONTROLLERS = 2;

interface DescribeClusterDependencies {
  readonly clusterId: string;
  readonly describes: 'brokers' | 'controllers';
  readonly endpoints: (listenerName: string, includeFenced: boolean) => readonly NodeEndpoint[];
  readonly controllerId: () => number;
}

export function describeClusterHandler(deps: DescribeClusterDependencies): HandlerOf<typeof describeClusterApi> {
  const endpointType = deps.describes === 'brokers' ? ENDPOINT_BROKERS : ENDPOINT_CONTROLLERS;

  return {
    api: describeClusterApi,
    handle: (context, request) => {
      if (deps.describes === 'controllers' && !context.isAuthorizedForCluster('ALTER'))
        throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      if (request.endpointType !== endpointType)
        return mismatch(request.endpointType, deps.describes, context.apiVersion);

      const wantsOperations = request.includeClusterAuthorizedOperations;
      const mayDescribe = wantsOperations && context.isAuthorizedForCluster('DESCRIBE');
      const nodes = deps.endpoints(context.listenerName, request.includeFencedBrokers);
      const controllerId = deps.controllerId();

      return newDescribeClusterResponse({
        endpointType,
        clusterId: deps.clusterId,
        controllerId: nodes.some((node) => node.nodeId === controllerId) ? controllerId : -1,
        brokers: nodes.map((node) => ({
          brokerId: node.nodeId,
          host: node.host,
          port: node.port,
          rack: node.rack,
          isFenced: node.isFenced,
        })),
        clusterAuthorizedOperations: !wantsOperations
          ? OPERATIONS_NOT_REQUESTED
          : mayDescribe
            ? authorizedOperations(context, 'CLUSTER', 'kafka-cluster')
            : 0,
      });
    },
    failure: (_request, errorCode) => newDescribeClusterResponse({ errorCode }),
  };
}

function mismatch(requested: number, described: 'brokers' | 'controllers', version: number): DescribeClusterResponse {
  const rejection = (errorCode: ErrorCode, errorMessage: string): DescribeClusterResponse =>
    newDescribeClusterResponse({ errorCode: version === 0 ? ErrorCode.INVALID_REQUEST : errorCode, errorMessage });
  if (requested !== ENDPOINT_BROKERS && requested !== ENDPOINT_CONTROLLERS) {
    return rejection(ErrorCode.UNSUPPORTED_ENDPOINT_TYPE, `Unsupported endpoint type ${requested}`);
  }
  const [actual, wanted] = described === 'brokers' ? ['BROKER', 'CONTROLLER'] : ['CONTROLLER', 'BROKER'];
  return rejection(
    ErrorCode.MISMATCHED_ENDPOINT_TYPE,
    `The request was sent to an endpoint of type ${actual}, but we wanted an endpoint of type ${wanted}`,
  );
}
