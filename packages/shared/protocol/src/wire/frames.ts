/**
 * Encodes and decodes whole frames: the header and body of requests and responses, for clients and servers.
 *
 * Decoding takes a frame without its four bytes of length; encoding includes them. Flexible versions have headers with
 * tagged fields. The exception is the response to ApiVersions, because its reader does not know yet which versions the
 * server supports.
 */
import type { Buffer } from 'node:buffer';
import { ApiError } from '../api-error.ts';
import { ApiKey, apis } from '../generated/apis.ts';
import { ErrorCode } from '../generated/errors.ts';
import { decodeRequestHeader, encodeRequestHeader, type RequestHeader } from '../generated/request-header.ts';
import { decodeResponseHeader, encodeResponseHeader, type ResponseHeader } from '../generated/response-header.ts';
import type { ApiInfo } from './api-info.ts';
import { Reader } from './reader.ts';
import type { RecordsPayload } from './values.ts';
import { Writer } from './writer.ts';

const byKey: (ApiInfo | undefined)[] = [];
for (const api of apis) byKey[api.key] = api;

/** Returns undefined for an unknown API key. */
export function apiInfo(apiKey: number): ApiInfo | undefined {
  return byKey[apiKey];
}

/** Whether the API exists and has this version. */
export function isKnownVersion(apiKey: number, version: number): boolean {
  const api = byKey[apiKey];
  return api !== undefined && version >= api.validVersions.min && version <= api.validVersions.max;
}

/** @throws ApiError INVALID_REQUEST for an unknown API. */
export function requestHeaderVersion(apiKey: number, version: number): number {
  return isFlexible(apiKey, version) ? 2 : 1;
}

/** @throws ApiError INVALID_REQUEST for an unknown API. */
export function responseHeaderVersion(apiKey: number, version: number): number {
  return apiKey !== ApiKey.API_VERSIONS && isFlexible(apiKey, version) ? 1 : 0;
}

function isFlexible(apiKey: number, version: number): boolean {
  const api = byKey[apiKey];
  if (api === undefined) throw new ApiError(ErrorCode.INVALID_REQUEST, `unknown API key ${apiKey}`);
  return api.flexibleVersions !== null && version >= api.flexibleVersions.min;
}

/** A request with a decoded header. `body` is positioned at the beginning of the message. */
export interface RequestFrame {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly header: RequestHeader;
  readonly body: Reader;
}

/**
 * The maximum total number of array elements in a request. The limit is needed because each element costs far more
 * memory and time than its few bytes suggest. Ten thousand partitions with all their replicas take a fifth of this
 * limit.
 */
const MAX_REQUEST_ELEMENTS = 250_000;
/**
 * The limit on array elements for requests that change named entities one by one, which costs far more than reading
 * them. As in JVM Kafka, such a request cannot change more than 10,000 entities anyway.
 */
const MAX_ALTERATION_ELEMENTS = 50_000;
const ALTERATIONS: ReadonlySet<number> = new Set([
  ApiKey.ALTER_CONFIGS,
  ApiKey.INCREMENTAL_ALTER_CONFIGS,
  ApiKey.ALTER_CLIENT_QUOTAS,
  ApiKey.DESCRIBE_USER_SCRAM_CREDENTIALS,
  ApiKey.ALTER_USER_SCRAM_CREDENTIALS,
  ApiKey.CREATE_ACLS,
  ApiKey.DELETE_ACLS,
]);
/**
 * The limit on array elements for requests that change entities and contain long values, such as the throttled replicas
 * of 5,000 topics.
 */
const MAX_LONG_ALTERATION_ELEMENTS = 15_000;

function limitedReader(frame: Uint8Array): Reader {
  const isAlteration = ALTERATIONS.has((frame[0]! << 8) | frame[1]!);
  const reader = new Reader(frame, 0, isAlteration ? MAX_ALTERATION_ELEMENTS : MAX_REQUEST_ELEMENTS);
  reader.limitLongStrings(isAlteration ? MAX_LONG_ALTERATION_ELEMENTS : undefined);
  return reader;
}

/**
 * Decodes the header of a request. The version is not checked.
 *
 * @throws ApiError INVALID_REQUEST for an unknown API.
 */
export function decodeRequestFrame(bytes: Uint8Array): RequestFrame {
  const body = limitedReader(bytes);
  const apiKey = body.int16();
  const apiVersion = body.int16();
  body.position = 0;
  const header = decodeRequestHeader(body, requestHeaderVersion(apiKey, apiVersion));
  return { apiKey, apiVersion, header, body };
}

/** Encodes the body of a message in the given version. */
export type EncodeBody<M> = (writer: Writer, message: M, version: number) => void;

/** Encodes a request frame, including its length. */
export function encodeRequestFrame<M>(header: RequestHeader, encode: EncodeBody<M>, message: M): RecordsPayload[] {
  const { requestApiKey, requestApiVersion } = header;
  const writer = new Writer();
  writer.int32(0);
  encodeRequestHeader(writer, header, requestHeaderVersion(requestApiKey, requestApiVersion));
  encode(writer, message, requestApiVersion);
  return finish(writer);
}

/** A response with a decoded header. `body` is positioned at the beginning of the message. */
export interface ResponseFrame {
  readonly header: ResponseHeader;
  readonly body: Reader;
}

/** Decodes the header of the response to a request with the given API key and version. */
export function decodeResponseFrame(bytes: Uint8Array, apiKey: number, version: number): ResponseFrame {
  const body = new Reader(bytes);
  return { header: decodeResponseHeader(body, responseHeaderVersion(apiKey, version)), body };
}

/** Encodes a response frame, including its length. */
export function encodeResponseFrame<M>(
  correlationId: number,
  apiKey: number,
  version: number,
  encode: EncodeBody<M>,
  message: M,
): RecordsPayload[] {
  const writer = new Writer();
  writer.int32(0);
  encodeResponseHeader(writer, { correlationId }, responseHeaderVersion(apiKey, version));
  encode(writer, message, version);
  return finish(writer);
}

/** Sets the length at the start of the first chunk. */
function finish(writer: Writer): RecordsPayload[] {
  const length = writer.size - 4;
  const chunks = writer.chunks();
  (chunks[0] as Buffer).writeInt32BE(length, 0);
  return chunks;
}
