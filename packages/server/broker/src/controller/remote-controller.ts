/**
 * A proxy for a controller that runs in another process.
 *
 * - The broker's own requests are sent directly.
 * - A client's request is sent in an envelope, with the client's principal and in the client's API version.
 *
 * The access arguments of `ControllerApi` are ignored, because the active controller authorizes each request itself.
 * Source: KIP-590, kafka.server.ForwardingManager.
 */
import { isIPv4 } from 'node:net';
import {
  type ControllerApi,
  type ControllerMethod,
  controllerMethods,
  createControllerApi,
  type RequestOrigin,
} from '@skarab/metadata';
import {
  type Api,
  ApiError,
  decodeResponseFrame,
  ErrorCode,
  encodeRequestFrame,
  envelopeApi,
  newEnvelopeRequest,
} from '@skarab/protocol';
import { canonicalAddress, encodePrincipal } from '@skarab/security';
import type { ControllerChannel, ControllerChannels } from './controller-channel.ts';

const LENGTH_BYTES = 4;

/**
 * Returns a controller that is reached over channels.
 * Code path: create-topics, step 4 — sends the request to the active controller in an envelope with the principal of
 * the client.
 */
export function remoteController(channels: ControllerChannels): ControllerApi {
  return createControllerApi((name) => {
    const { api, route }: ControllerMethod = controllerMethods[name];
    if (route !== 'envelope') return (_context, request) => channels[route].call(api, request);
    return ({ requestVersion, origin }, request) =>
      origin === undefined
        ? channels.forwarding.call(api, request)
        : callInEnvelope(channels.forwarding, api, requestVersion, origin, request);
  });
}

async function callInEnvelope<Request, Response>(
  channel: ControllerChannel,
  api: Api<Request, Response>,
  requestVersion: number,
  { principal, host, clientId }: RequestOrigin,
  request: Request,
): Promise<Response> {
  const header = {
    requestApiKey: api.key,
    requestApiVersion: requestVersion,
    correlationId: 0,
    clientId,
  };

  const frame = Buffer.concat(encodeRequestFrame(header, api.encodeRequest, request) as Uint8Array[]);
  const envelope = newEnvelopeRequest({
    requestData: frame.subarray(LENGTH_BYTES),
    requestPrincipal: encodePrincipal(principal),
    clientHostAddress: addressBytes(host),
  });
  const { errorCode, responseData } = await channel.call(envelopeApi, envelope);
  if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode);

  const { body } = decodeResponseFrame(responseData ?? new Uint8Array(), api.key, requestVersion);
  return api.decodeResponse(body, requestVersion);
}

/** Returns the 4 or 16 bytes of an IP address. */
export function addressBytes(host: string): Uint8Array {
  const address = canonicalAddress(host);
  if (isIPv4(address)) return Uint8Array.from(address.split('.'), Number);
  const groups = address.split(':').map((group) => Number.parseInt(group, 16));
  return Uint8Array.from(groups.flatMap((group) => [group >> 8, group & 255]));
}
