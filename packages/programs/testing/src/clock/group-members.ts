/**
 * Sends heartbeats for the connected members of groups, so that a jump of the clock does not end their sessions.
 */
import type { AnyApiHandler, LocalClient, RequestContext, RequestInterceptor } from '@skarab/broker';
import {
  ApiKey,
  heartbeatApi,
  newConsumerGroupHeartbeatRequest,
  newHeartbeatRequest,
  newShareGroupHeartbeatRequest,
  newStreamsGroupHeartbeatRequest,
} from '@skarab/protocol';

interface ConnectedMember {
  readonly brokerId: number;
  readonly context: RequestContext;
  readonly sendHeartbeat: (client: LocalClient) => Promise<unknown>;
}

/** The fields that identify a classic member in its requests after it has joined. */
interface ClassicMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly generationId: number;
  readonly groupInstanceId: string | null;
}

interface ModernMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch: number;
}

/** Maps each heartbeat API to a function that builds a heartbeat that only keeps the session alive. */
const MODERN_HEARTBEATS = new Map<number, (member: ModernMember) => object>([
  [ApiKey.CONSUMER_GROUP_HEARTBEAT, newConsumerGroupHeartbeatRequest],
  [ApiKey.SHARE_GROUP_HEARTBEAT, newShareGroupHeartbeatRequest],
  [ApiKey.STREAMS_GROUP_HEARTBEAT, newStreamsGroupHeartbeatRequest],
]);

export class GroupMembers {
  readonly #isReachable: (clientId: string, brokerId: number) => boolean;
  readonly #members = new Map<string, ConnectedMember>();

  /** `isReachable` returns false if a network fault separates a client from a broker. */
  constructor(isReachable: (clientId: string, brokerId: number) => boolean) {
    this.#isReachable = isReachable;
  }

  /** Returns an interceptor that remembers the members which send requests to a broker. */
  interceptorOf(brokerId: number): RequestInterceptor {
    return (handler, context, request) => {
      const newHeartbeat = MODERN_HEARTBEATS.get(context.apiKey);
      if (newHeartbeat !== undefined) return this.#observeResponses(handler, newHeartbeat, brokerId);
      if (context.apiKey === ApiKey.HEARTBEAT || context.apiKey === ApiKey.SYNC_GROUP) {
        const { groupId, memberId, generationId, groupInstanceId } = request as ClassicMember;
        const heartbeat = newHeartbeatRequest({ groupId, memberId, generationId, groupInstanceId });
        this.#members.set(memberId, {
          brokerId,
          context,
          sendHeartbeat: (client) => client.call(heartbeatApi, heartbeat),
        });
      }
      return handler;
    };
  }

  /**
   * Sends one heartbeat for each member whose connection works. Members that have left get an error, which does not
   * matter.
   */
  async sendHeartbeats(clients: ReadonlyMap<number, LocalClient>): Promise<void> {
    const heartbeats: Promise<unknown>[] = [];
    for (const [memberId, { brokerId, context, sendHeartbeat }] of this.#members) {
      const client = clients.get(brokerId);
      if (context.connection.isClosed || client === undefined) this.#members.delete(memberId);
      else if (this.#isReachable(context.clientId ?? '', brokerId)) heartbeats.push(sendHeartbeat(client));
    }
    await Promise.allSettled(heartbeats);
  }

  /** Watches heartbeat responses, from which members of consumer, share and streams groups learn their ID and epoch. */
  #observeResponses(
    handler: AnyApiHandler,
    newHeartbeat: (member: ModernMember) => object,
    brokerId: number,
  ): AnyApiHandler {
    return {
      ...handler,
      handle: async (context, request) => {
        const response = await handler.handle(context, request);
        const { memberId, memberEpoch } = response as ModernMember;
        const { groupId } = request as ModernMember;
        if (memberEpoch > 0) {
          const heartbeat = newHeartbeat({ groupId, memberId, memberEpoch });
          const sendHeartbeat = (client: LocalClient) => client.call(handler.api, heartbeat);
          this.#members.set(memberId, { brokerId, context, sendHeartbeat });
        } else this.#members.delete(memberId);
        return response;
      },
    };
  }
}
