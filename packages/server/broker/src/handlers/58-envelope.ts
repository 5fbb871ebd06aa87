/**
 * Envelope (58), version 0: a broker forwards a client's request to the controller, with the client's principal
 * (KIP-590).
 *
 * The response contains the response to the inner request. Source: kafka.server.EnvelopeUtils,
 * kafka.network.RequestChannel.
 *
 * The client also needs the ACLs of the API that it calls.
 */
import { Buffer } from 'node:buffer';
import { type Clock, type Logger, toBytes } from '@skarab/base';
import {
  ApiError,
  apiInfo,
  decodeRequestFrame,
  type EnvelopeRequest,
  type EnvelopeResponse,
  ErrorCode,
  encodeResponseFrame,
  envelopeApi,
  newEnvelopeResponse,
  type RequestFrame,
} from '@skarab/protocol';
import { type Authorizer, canonicalAddress, decodePrincipal, type Principal } from '@skarab/security';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { RequestContext } from '../dispatch/request-context.ts';
import { runHandler } from '../dispatch/run-handler.ts';
import type { ServedApi, ServedApis } from '../dispatch/served-apis.ts';

interface EnvelopeDependencies {
  readonly apis: ServedApis;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
  readonly logger: Logger;
}

const LENGTH_BYTES = 4;

/** Code path: create-topics, step 5 — unwraps the request on the active controller and calls its handler. */
export function envelopeHandler(deps: EnvelopeDependencies): HandlerOf<typeof envelopeApi> {
  return {
    api: envelopeApi,
    handle: (context, envelope) => {
      if (!context.isAuthorizedForCluster('CLUSTER_ACTION')) throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      const principal = principalOf(envelope);
      const host = hostOf(envelope.clientHostAddress);
      const { api, frame, request } = innerRequest(deps.apis, envelope.requestData);
      const { apiKey, apiVersion, header } = frame;
      const { correlationId, clientId } = header;
      const inner = { apiKey, apiVersion, correlationId, clientId, frameBytes: envelope.requestData.length };
      const peer = { principal, host };
      const { authorizer, clock, logger } = deps;
      const forwarded = new RequestContext(context.connection, inner, authorizer, clock, logger, peer);
      return respond(deps, api, forwarded, request);
    },
    failure: (_request, errorCode) => newEnvelopeResponse({ errorCode, responseData: null }),
  };
}

function respond(deps: EnvelopeDependencies, api: ServedApi, context: RequestContext, request: object) {
  const { correlationId, apiKey, apiVersion } = context;
  const encode = (message: object) =>
    encodeResponseFrame(correlationId, apiKey, apiVersion, api.handler.api.encodeResponse, message);
  const handled = { handler: api.handler, context, request, logger: deps.logger, encode };
  return new Promise<EnvelopeResponse>((resolve, reject) => {
    runHandler(handled, (chunks, error) => {
      // NOT_CONTROLLER is reported on the envelope, so that the broker finds the active controller and retries without
      // its client noticing.
      const isElsewhere = error instanceof ApiError && error.errorCode === ErrorCode.NOT_CONTROLLER;
      if (isElsewhere || chunks === undefined || chunks === null) {
        reject(error ?? new ApiError(ErrorCode.UNKNOWN_SERVER_ERROR));
        return;
      }
      const responseData = Buffer.concat(chunks.map(toBytes)).subarray(LENGTH_BYTES);
      resolve(newEnvelopeResponse({ responseData }));
    });
  });
}

function principalOf({ requestPrincipal }: EnvelopeRequest): Principal {
  try {
    return decodePrincipal(requestPrincipal ?? new Uint8Array());
  } catch {
    throw new ApiError(ErrorCode.PRINCIPAL_DESERIALIZATION_FAILURE, 'Failed to deserialize client principal');
  }
}

/**
 * Formats an address of 4 or 16 bytes.
 *
 * @throws ApiError INVALID_REQUEST for other lengths.
 */
function hostOf(address: Uint8Array): string {
  if (address.length === 4) return address.join('.');
  if (address.length !== 16)
    throw new ApiError(ErrorCode.INVALID_REQUEST, 'Failed to parse client address from envelope');
  const groups = Array.from({ length: 8 }, (_, i) => ((address[2 * i]! << 8) | address[2 * i + 1]!).toString(16));
  return canonicalAddress(groups.join(':'));
}

/**
 * Decodes the inner request.
 *
 * @throws ApiError INVALID_REQUEST if its API cannot be forwarded, UNSUPPORTED_VERSION if it cannot be decoded.
 */
function innerRequest(apis: ServedApis, bytes: Uint8Array): { api: ServedApi; frame: RequestFrame; request: object } {
  const frame = headerOf(bytes);
  const api = apis.get(frame.apiKey);
  if (api === undefined || !api.handler.api.forwardable) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `API ${apiInfo(frame.apiKey)?.name ?? frame.apiKey} is not enabled or is not eligible for forwarding`,
    );
  }
  if (!apis.serves(frame.apiKey, frame.apiVersion)) throw new ApiError(ErrorCode.UNSUPPORTED_VERSION);
  try {
    return { api, frame, request: api.handler.api.decodeRequest(frame.body, frame.apiVersion) };
  } catch {
    throw new ApiError(ErrorCode.UNSUPPORTED_VERSION, 'Failed to parse forwarded request');
  }
}

function headerOf(bytes: Uint8Array): RequestFrame {
  try {
    return decodeRequestFrame(bytes);
  } catch {
    throw new ApiError(ErrorCode.INVALID_REQUEST, 'Failed to parse request header from envelope');
  }
}
