/**
 * Sends raft requests to the other replicas of the metadata log, over one channel per node.
 *
 * This class implements the network interface that `@skarab/raft` requires.
 * Source: org.apache.kafka.raft.KafkaNetworkChannel.
 */
import { KafkaError } from '@skarab/base';
import type { Address, NodeChannel } from '@skarab/connections';
import { type AnyApi, ApiError, ErrorCode, type FetchResponse } from '@skarab/protocol';
import { type NodeAddress, type RaftRequest, type RaftResponse, type RaftTransport, raftApis } from '@skarab/raft';
import type { ChannelTraffic } from './channel-traffic.ts';

type Channel = Pick<NodeChannel, 'send' | 'close'>;

export interface PeerStatus {
  /** The address to which the latest request was sent. New connections use this address. */
  address: Address;
  /** The top-level error code of the latest response, or why the latest request failed. Undefined before either. */
  outcome: ErrorCode | Error | undefined;
  /** The leader according to the latest response, if that was a Fetch response. */
  namedLeaderId?: number | undefined;
}

interface Peer extends PeerStatus {
  readonly channel: Channel;
}

export class RaftChannels implements RaftTransport {
  readonly #channelTo: (nodeId: number, address: () => Address) => Channel;
  readonly #traffic: ChannelTraffic;
  /**
   * Called when a node refuses a connection, which probably means that its process has ended. May be set after
   * construction.
   */
  onRefused: (nodeId: number) => void = () => {};
  /** Called for each response with a top-level error. */
  onErrorCode: (peer: NodeAddress, errorCode: ErrorCode) => void = () => {};
  /** The peers by node ID. Bootstrap servers have negative IDs. */
  readonly #peers = new Map<number, Peer>();

  constructor(channelTo: (nodeId: number, address: () => Address) => Channel, traffic: ChannelTraffic) {
    this.#channelTo = channelTo;
    this.#traffic = traffic;
  }

  /** The nodes to which requests have been sent. */
  get peers(): ReadonlyMap<number, Readonly<PeerStatus>> {
    return this.#peers;
  }

  async send(destination: NodeAddress, { apiKey, message }: RaftRequest, timeoutMs: number): Promise<RaftResponse> {
    const api: AnyApi = raftApis[apiKey];
    this.#traffic.requests++;
    const peer = this.#peer(destination);
    try {
      const response = await peer.channel.send(api, message, timeoutMs);
      this.#traffic.responses++;
      const { errorCode, responses } = response as Partial<FetchResponse>;
      peer.namedLeaderId = responses?.[0]?.partitions[0]?.currentLeader.leaderId;
      peer.outcome = errorCode ?? ErrorCode.NONE;
      if (errorCode) this.onErrorCode(destination, errorCode);
      return { apiKey, message: response } as RaftResponse;
    } catch (error) {
      peer.outcome = error as Error;
      if (error instanceof KafkaError && error.code === 'REFUSED') this.onRefused(destination.nodeId);
      throw errorFor(error);
    }
  }

  /** Closes all connections. */
  close(): void {
    for (const { channel } of this.#peers.values()) channel.close();
  }

  #peer({ nodeId, host, port }: NodeAddress): Peer {
    const known = this.#peers.get(nodeId);
    if (known !== undefined) {
      known.address = { host, port };
      return known;
    }
    const peer: Peer = {
      channel: this.#channelTo(nodeId, () => peer.address),
      address: { host, port },
      outcome: undefined,
    };
    this.#peers.set(nodeId, peer);
    return peer;
  }
}

/**
 * Converts an unsupported-version error or a timeout to the error that the Raft layer expects. Other errors pass
 * through.
 */
function errorFor(error: unknown): unknown {
  if (!(error instanceof KafkaError)) return error;
  if (error.code === 'UNSUPPORTED_VERSION') return new ApiError(ErrorCode.UNSUPPORTED_VERSION, error.message);
  if (error.code === 'TIMEOUT') return new ApiError(ErrorCode.REQUEST_TIMED_OUT, error.message);
  return error;
}
