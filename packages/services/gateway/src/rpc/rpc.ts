/** The feature that serves gRPC, gRPC-Web and the Connect protocol. Their libraries are loaded on the first call. */

import { HttpError, type Incoming, type NodeRequestDetails, type Outgoing } from '@skarab/http';
import type { Feature } from '../context/gateway-context.ts';
import type { RpcContext } from './rpc-context.ts';
import type { RpcServer } from './rpc-server.ts';

const PREFIXES = ['/skarab.v1.', '/grpc.reflection.'];

export function rpc(context: RpcContext): Feature {
  const stopping = new AbortController();
  let server: Promise<RpcServer> | undefined;
  const start = async (): Promise<RpcServer> => {
    const module = await import('./rpc-server.ts');
    return new module.RpcServer(context, stopping.signal);
  };
  const handle = async (incoming: Incoming, outgoing: Outgoing, details: NodeRequestDetails): Promise<void> => {
    server ??= start();
    await (await server).serve(incoming, outgoing, details);
  };
  const onStop = (): void => stopping.abort(new HttpError(503, 'the gateway is stopping'));
  return { nodeRoutes: PREFIXES.map((prefix) => ({ prefix, handle, onStop })) };
}
