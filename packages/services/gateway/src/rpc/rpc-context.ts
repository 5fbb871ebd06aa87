import type { GatewayContext } from '../context/gateway-context.ts';
import type { KeyedWrites } from '../idempotency/keyed-writes.ts';
import type { Queues } from '../share-groups/queues.ts';
import type { TopicStreams } from '../streams/topic-streams.ts';

/** What the RPC services use. They share streams, idempotency keys and leases with the calls below /v1. */
export interface RpcContext extends GatewayContext {
  readonly streams: TopicStreams;
  readonly keyedWrites: KeyedWrites;
  readonly queues: Queues;
}
