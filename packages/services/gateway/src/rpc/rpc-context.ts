import type { GatewayContext } from '../context/gateway-context.ts';
import type { KeyedWrites } from '../idempotency/keyed-writes.ts';
import type { Queues } from '../share-groups/queues.ts';
import type { TopicStreams } from '../streams/topic-streams.ts';

/** The dependencies of the RPC services. They share streams, idempotency keys and queues with the `/v1` API. */
export interface RpcContext extends GatewayContext {
  readonly streams: TopicStreams;
  readonly keyedWrites: KeyedWrites;
  readonly queues: Queues;
}
