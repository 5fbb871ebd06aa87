/**
 * A server that speaks Kafka's protocol but stores nothing. Its throughput is the upper limit of what a client can
 * reach.
 *
 * It uses Skarab's own listener and codecs, so its CPU time is also the minimum that Skarab's network layer costs. It
 * serves only the APIs that the load generators need.
 */
import { messageOf, silentLogger, systemClock, toBytes } from '@skarab/base';
import { type FrameHandler, Listener, openFramePool, type PeerConnection, type ResponseChunks } from '@skarab/network';
import {
  ApiKey,
  apiInfo,
  decodeCreateTopicsRequest,
  decodeDeleteTopicsRequest,
  decodeFetchRequest,
  decodeInitProducerIdRequest,
  decodeListOffsetsRequest,
  decodeMetadataRequest,
  decodeProduceRequest,
  decodeRequestFrame,
  type EncodeBody,
  ErrorCode,
  encodeApiVersionsResponse,
  encodeCreateTopicsResponse,
  encodeDeleteTopicsResponse,
  encodeFetchResponse,
  encodeInitProducerIdResponse,
  encodeListOffsetsResponse,
  encodeMetadataResponse,
  encodeProduceResponse,
  encodeResponseFrame,
  isKnownVersion,
  newApiVersionsResponse,
  newInitProducerIdResponse,
  type RecordsPayload,
  type RequestFrame,
} from '@skarab/protocol';
import * as responses from './responses.ts';
import { TopicTable } from './topic-table.ts';

const SERVED: readonly number[] = [
  ApiKey.PRODUCE,
  ApiKey.FETCH,
  ApiKey.LIST_OFFSETS,
  ApiKey.METADATA,
  ApiKey.API_VERSIONS,
  ApiKey.CREATE_TOPICS,
  ApiKey.DELETE_TOPICS,
  ApiKey.INIT_PRODUCER_ID,
];
const MAX_REQUEST_BYTES = 100 << 20;
const POOL_BYTES = 64 << 20;

type Respond = (response: ResponseChunks | null) => void;

export class NullBroker {
  readonly #topics = new TopicTable();
  readonly #pool = openFramePool(POOL_BYTES);
  readonly #listener: Listener;
  #nextProducerId = 1n;

  constructor(port: number) {
    const handler: FrameHandler = {
      overlaps: () => false,
      handle: (connection, frame, respond) => this.#handle(connection, frame, respond),
      onClosed: () => {},
    };
    this.#listener = new Listener({
      name: 'PLAINTEXT',
      host: '127.0.0.1',
      port,
      maxRequestBytes: MAX_REQUEST_BYTES,
      maxIdleMs: -1,
      backlog: 512,
      handler,
      framePool: this.#pool,
      clock: systemClock,
      logger: silentLogger,
    });
  }

  get port(): number {
    return this.#listener.port;
  }

  async start(): Promise<void> {
    await this.#listener.bind();
    this.#listener.open();
  }

  stop(): Promise<void> {
    return this.#listener.stop(0);
  }

  #handle(connection: PeerConnection, frame: Buffer, respond: Respond): void {
    try {
      const request = decodeRequestFrame(frame);
      if (request.apiKey === ApiKey.FETCH) this.#fetch(request, respond);
      else respond(this.#respondTo(request));
      this.#pool.release(frame);
    } catch (error) {
      connection.close(messageOf(error));
    }
  }

  /** Delays an empty response by the request's maximum wait, as a broker does. */
  #fetch(request: RequestFrame, respond: Respond): void {
    const fetch = decodeFetchRequest(request.body, request.apiVersion);
    const { response, isEmpty } = responses.respondToFetch(fetch, this.#topics);
    const send = (): void => respond(encode(request, encodeFetchResponse, response));
    if (isEmpty && fetch.maxWaitMs > 0) systemClock.after(fetch.maxWaitMs, send);
    else send();
  }

  #respondTo(request: RequestFrame): ResponseChunks | null {
    const { apiKey, apiVersion: version, body } = request;
    const topics = this.#topics;

    switch (apiKey) {
      case ApiKey.PRODUCE: {
        const produce = decodeProduceRequest(body, version);
        const response = responses.respondToProduce(produce, topics);
        return produce.acks === 0 ? null : encode(request, encodeProduceResponse, response);
      }
      case ApiKey.LIST_OFFSETS:
        return encode(
          request,
          encodeListOffsetsResponse,
          responses.respondToListOffsets(decodeListOffsetsRequest(body, version)),
        );
      case ApiKey.METADATA: {
        const address = { host: '127.0.0.1', port: this.port };
        const response = responses.respondToMetadata(decodeMetadataRequest(body, version), topics, address);
        return encode(request, encodeMetadataResponse, response);
      }
      case ApiKey.API_VERSIONS:
        return respondToApiVersions(request);
      case ApiKey.CREATE_TOPICS:
        return encode(
          request,
          encodeCreateTopicsResponse,
          responses.respondToCreateTopics(decodeCreateTopicsRequest(body, version), topics),
        );
      case ApiKey.DELETE_TOPICS:
        return encode(
          request,
          encodeDeleteTopicsResponse,
          responses.respondToDeleteTopics(decodeDeleteTopicsRequest(body, version), topics),
        );
      case ApiKey.INIT_PRODUCER_ID: {
        decodeInitProducerIdRequest(body, version);
        const response = newInitProducerIdResponse({ producerId: this.#nextProducerId++, producerEpoch: 0 });
        return encode(request, encodeInitProducerIdResponse, response);
      }
      default:
        throw new Error(`the null broker does not serve API ${apiKey}`);
    }
  }
}

function respondToApiVersions(request: RequestFrame): ResponseChunks {
  const isSupported = isKnownVersion(ApiKey.API_VERSIONS, request.apiVersion);
  const apiKeys = SERVED.flatMap((key) => {
    const api = apiInfo(key);
    if (api === undefined) return [];
    const { min, max } = api.validVersions;
    return [{ apiKey: key, minVersion: min, maxVersion: api.latestVersionUnstable ? max - 1 : max }];
  });
  const errorCode = isSupported ? ErrorCode.NONE : ErrorCode.UNSUPPORTED_VERSION;
  const version = isSupported ? request.apiVersion : 0;
  return encode(
    { ...request, apiVersion: version },
    encodeApiVersionsResponse,
    newApiVersionsResponse({ errorCode, apiKeys }),
  );
}

function encode<Response>(request: RequestFrame, encodeBody: EncodeBody<Response>, response: Response): ResponseChunks {
  const { apiKey, apiVersion, header } = request;
  return encodeResponseFrame(header.correlationId, apiKey, apiVersion, encodeBody, response).flatMap(piecesOf);
}

function piecesOf(chunk: RecordsPayload): Uint8Array[] {
  return chunk instanceof responses.RepeatedBatch ? chunk.pieces : [toBytes(chunk)];
}
