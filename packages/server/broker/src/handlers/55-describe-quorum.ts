/**
 * DescribeQuorum (55), versions 0-2: returns the voters and observers of the metadata log. The controller handles it.
 *
 * v1 KIP-836 timestamps; v2 KIP-853 directory IDs and endpoints.
 */
import { ZERO_UUID } from '@skarab/base';
import type { ControllerApi } from '@skarab/metadata';
import {
  type DescribeQuorumResponse,
  type DescribeQuorumResponseReplicaState,
  describeQuorumApi,
  newDescribeQuorumResponse,
} from '@skarab/protocol';
import { authorizedCall } from '../controller/controller-handler.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

const DIRECTORIES_VERSION = 2;

export function describeQuorumHandler(controller: ControllerApi): HandlerOf<typeof describeQuorumApi> {
  const call = authorizedCall(controller, 'describeQuorum', 'DESCRIBE');
  return {
    api: describeQuorumApi,
    handle: (context, request) => {
      const described = call(context, request);
      return context.apiVersion >= DIRECTORIES_VERSION ? described : described.then(withoutDirectories);
    },
    failure: (_request, errorCode) => newDescribeQuorumResponse({ errorCode }),
  };
}

/** Removes the directory IDs and endpoints from a response, because versions before 2 have no fields for them. */
function withoutDirectories(response: DescribeQuorumResponse): DescribeQuorumResponse {
  const plain = (states: DescribeQuorumResponseReplicaState[]): DescribeQuorumResponseReplicaState[] =>
    states.map((state) => ({ ...state, replicaDirectoryId: ZERO_UUID }));
  const topics = response.topics.map(({ topicName, partitions }) => ({
    topicName,
    partitions: partitions.map((partition) => ({
      ...partition,
      currentVoters: plain(partition.currentVoters),
      observers: plain(partition.observers),
    })),
  }));
  return { ...response, topics, nodes: [] };
}
