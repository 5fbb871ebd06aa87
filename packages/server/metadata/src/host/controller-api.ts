/**
 * The interface of the controller, whether it runs in this process or another one. It has one method per API, and uses
 * the generated request and response types.
 *
 * Each method resolves once the records that its response depends on are committed.
 *
 * A method rejects with `ApiError` if the whole request fails, for example with NOT_CONTROLLER if the controller is not
 * active. Errors of single topics, partitions or resources are in the response instead. `addRaftVoter` and
 * `removeRaftVoter` report all their errors in the response. Source: org.apache.kafka.controller.Controller.
 */
import {
  type AnyApi,
  addRaftVoterApi,
  allocateProducerIdsApi,
  alterClientQuotasApi,
  alterConfigsApi,
  alterPartitionApi,
  alterPartitionReassignmentsApi,
  alterUserScramCredentialsApi,
  assignReplicasToDirsApi,
  brokerHeartbeatApi,
  brokerRegistrationApi,
  controllerRegistrationApi,
  createAclsApi,
  createDelegationTokenApi,
  createPartitionsApi,
  createTopicsApi,
  deleteAclsApi,
  deleteTopicsApi,
  describeQuorumApi,
  electLeadersApi,
  expireDelegationTokenApi,
  incrementalAlterConfigsApi,
  listPartitionReassignmentsApi,
  type RequestOf,
  type ResponseOf,
  removeRaftVoterApi,
  renewDelegationTokenApi,
  unregisterBrokerApi,
  unregisterControllerApi,
  updateFeaturesApi,
} from '@skarab/protocol';
import type {
  AlterConfigsAccess,
  ControllerRequestContext,
  CreateTopicsAccess,
  DeleteTopicsAccess,
  TopicPredicate,
} from '../core/controller/request-context.ts';

/**
 * Describes a controller method: its Kafka API, how a broker sends it, and whether it changes the metadata that clients
 * see.
 */
export interface ControllerMethod {
  readonly api: AnyApi;
  /**
   * How a broker sends the request to a controller in another process:
   * - `lifecycle` and `replicas`: the two channels for the broker's own requests.
   * - `envelope`: a client request that is forwarded with the client's principal, which the controller authorizes.
   */
  readonly route: 'lifecycle' | 'replicas' | 'envelope';
  /** True for client requests that change metadata that brokers publish to clients. */
  readonly changesMetadata?: boolean;
}

/** Every method of the controller. */
export const controllerMethods = {
  registerBroker: { api: brokerRegistrationApi, route: 'lifecycle' },
  processBrokerHeartbeat: { api: brokerHeartbeatApi, route: 'lifecycle' },
  registerController: { api: controllerRegistrationApi, route: 'lifecycle' },

  alterPartition: { api: alterPartitionApi, route: 'replicas' },
  assignReplicasToDirs: { api: assignReplicasToDirsApi, route: 'replicas' },
  allocateProducerIds: { api: allocateProducerIdsApi, route: 'replicas' },

  createTopics: { api: createTopicsApi, route: 'envelope', changesMetadata: true },
  deleteTopics: { api: deleteTopicsApi, route: 'envelope', changesMetadata: true },
  createPartitions: { api: createPartitionsApi, route: 'envelope', changesMetadata: true },
  alterConfigs: { api: alterConfigsApi, route: 'envelope', changesMetadata: true },
  incrementalAlterConfigs: { api: incrementalAlterConfigsApi, route: 'envelope', changesMetadata: true },
  unregisterController: { api: unregisterControllerApi, route: 'envelope', changesMetadata: true },
  unregisterBroker: { api: unregisterBrokerApi, route: 'envelope', changesMetadata: true },
  electLeaders: { api: electLeadersApi, route: 'envelope', changesMetadata: true },
  alterPartitionReassignments: { api: alterPartitionReassignmentsApi, route: 'envelope', changesMetadata: true },
  listPartitionReassignments: { api: listPartitionReassignmentsApi, route: 'envelope' },
  updateFeatures: { api: updateFeaturesApi, route: 'envelope', changesMetadata: true },
  alterClientQuotas: { api: alterClientQuotasApi, route: 'envelope', changesMetadata: true },
  createAcls: { api: createAclsApi, route: 'envelope', changesMetadata: true },
  deleteAcls: { api: deleteAclsApi, route: 'envelope', changesMetadata: true },
  alterUserScramCredentials: { api: alterUserScramCredentialsApi, route: 'envelope', changesMetadata: true },
  createDelegationToken: { api: createDelegationTokenApi, route: 'envelope', changesMetadata: true },
  renewDelegationToken: { api: renewDelegationTokenApi, route: 'envelope', changesMetadata: true },
  expireDelegationToken: { api: expireDelegationTokenApi, route: 'envelope', changesMetadata: true },
  describeQuorum: { api: describeQuorumApi, route: 'envelope' },
  addRaftVoter: { api: addRaftVoterApi, route: 'envelope' },
  removeRaftVoter: { api: removeRaftVoterApi, route: 'envelope' },
} as const satisfies Readonly<Record<string, ControllerMethod>>;

export type ControllerMethodName = keyof typeof controllerMethods;

export type ControllerRequest<M extends ControllerMethodName> = RequestOf<(typeof controllerMethods)[M]['api']>;

export type ControllerResponse<M extends ControllerMethodName> = ResponseOf<(typeof controllerMethods)[M]['api']>;

/** Permissions of the client, for methods that authorize single topics or resources. */
interface Access {
  readonly createTopics: CreateTopicsAccess;
  readonly deleteTopics: DeleteTopicsAccess;
  readonly createPartitions: TopicPredicate;
  readonly alterConfigs: AlterConfigsAccess;
  readonly incrementalAlterConfigs: AlterConfigsAccess;
}

export type ControllerApi = {
  readonly [M in ControllerMethodName]: (
    context: ControllerRequestContext,
    request: ControllerRequest<M>,
    ...access: M extends keyof Access ? [Access[M]] : []
  ) => Promise<ControllerResponse<M>>;
};

/** Signature of all controller methods, for code that handles them uniformly. */
export type AnyControllerCall = (
  context: ControllerRequestContext,
  request: object,
  ...access: object[]
) => Promise<object>;

/** Creates a controller whose methods are provided by `callOf`. */
export function createControllerApi(callOf: (name: ControllerMethodName) => AnyControllerCall): ControllerApi {
  const names = Object.keys(controllerMethods) as ControllerMethodName[];
  return Object.fromEntries(names.map((name) => [name, callOf(name)])) as unknown as ControllerApi;
}
