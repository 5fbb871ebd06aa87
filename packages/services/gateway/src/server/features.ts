import { events } from '../events/events.ts';
import { queues } from '../queues/queue-routes.ts';
import { restProxy } from '../rest-proxy/rest-proxy.ts';
import { rpc } from '../rpc/rpc.ts';
import type { Feature, FeatureContext } from './gateway-context.ts';

/** Everything that the gateway serves. The first feature with a matching route responds. */
export const FEATURES: readonly ((context: FeatureContext) => Feature)[] = [restProxy, events, queues, rpc];
