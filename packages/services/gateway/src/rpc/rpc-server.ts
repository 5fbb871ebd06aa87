/** Serves the RPC services that packages/services/gateway/proto defines. */

import { createConnectRouter, createContextValues, type Interceptor } from '@connectrpc/connect';
import { compressionGzip } from '@connectrpc/connect-node';
import type { Logger } from '@skarab/base';
import type { Incoming, NodeRequestDetails, Outgoing } from '@skarab/http';
import { adminService } from './admin-service.ts';
import { CallDispatcher } from './call-dispatcher.ts';
import { setCaller } from './caller-value.ts';
import { file_grpc_reflection_v1_reflection, ServerReflection } from './generated/grpc/reflection/v1/reflection_pb.ts';
import { AdminService, file_skarab_v1_skarab, QueueService, RecordService } from './generated/skarab/v1/skarab_pb.ts';
import { queueService } from './queue-service.ts';
import { recordService } from './record-service.ts';
import { reflectionService } from './reflection-service.ts';
import type { RpcContext } from './rpc-context.ts';
import { toRpcError } from './rpc-error.ts';

/**
 * The maximum message size, both before and after decompression. The limit exists because a JSON message is parsed
 * without yielding to the event loop.
 */
const MAX_MESSAGE_BYTES = 4 << 20;

export class RpcServer {
  readonly #dispatcher: CallDispatcher;

  /** Open streams end when `stopping` is aborted. */
  constructor(context: RpcContext, stopping: AbortSignal) {
    const { handlers } = createConnectRouter({
      acceptCompression: [compressionGzip],
      readMaxBytes: MAX_MESSAGE_BYTES,
      // Always write fields that have their default value, such as partition 0 and offset 0. JSON would otherwise omit
      // them.
      jsonOptions: { alwaysEmitImplicit: true },
      interceptors: [describeErrors(context.logger)],
    })
      .service(RecordService, recordService(context, stopping))
      .service(QueueService, queueService(context))
      .service(AdminService, adminService(context))
      .service(ServerReflection, reflectionService([file_skarab_v1_skarab, file_grpc_reflection_v1_reflection]));
    const byPath = new Map(handlers.map((handler) => [handler.requestPath, handler]));
    // Serve v1alpha too: the two versions of the reflection protocol differ only in their names.
    for (const [path, handler] of [...byPath])
      byPath.set(path.replace('reflection.v1.', 'reflection.v1alpha.'), handler);
    this.#dispatcher = new CallDispatcher({ handlers: byPath, clock: context.clock, logger: context.logger });
  }

  serve(incoming: Incoming, outgoing: Outgoing, { caller, reserve }: NodeRequestDetails): Promise<void> {
    return this.#dispatcher.serve(incoming, outgoing, setCaller(createContextValues(), caller), reserve);
  }
}

function describeErrors(logger: Logger): Interceptor {
  return (next) => async (request) => {
    try {
      const response = await next(request);
      return response.stream ? { ...response, message: describingErrors(response.message, logger) } : response;
    } catch (error) {
      throw toRpcError(error, logger);
    }
  };
}

async function* describingErrors<Message>(messages: AsyncIterable<Message>, logger: Logger): AsyncGenerator<Message> {
  try {
    yield* messages;
  } catch (error) {
    throw toRpcError(error, logger);
  }
}
