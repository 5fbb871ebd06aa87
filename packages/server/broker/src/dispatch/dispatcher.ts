/**
 * Turns request frames into response frames. The dispatcher decodes a request, calls the handler of its API and encodes
 * the response. It closes the connection if it cannot respond to a request.
 *
 * ApiVersions is the only API that the dispatcher treats specially: as in JVM Kafka, an ApiVersions request of an
 * unknown version gets a response of version 0.
 * Source: kafka.network.Processor, RequestChannel.
 */

import { Buffer } from 'node:buffer';
import { type Clock, type Logger, messageOf } from '@skarab/base';
import type { FrameHandler, FramePool, PeerConnection, ResponseChunks } from '@skarab/network';
import {
  ApiKey,
  decodeRequestFrame,
  ErrorCode,
  encodeApiVersionsResponse,
  encodeResponseFrame,
  type RequestFrame,
} from '@skarab/protocol';
import type { Authorizer } from '@skarab/security';
import type { MetricsRegistry } from '@skarab/telemetry';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import type { AnyApiHandler } from './api-handler.ts';
import { withoutEmptyErrorMessages } from './empty-error-messages.ts';
import { RequestContext } from './request-context.ts';
import { RequestLog } from './request-log.ts';
import { RequestMetrics } from './request-metrics.ts';
import { runHandler } from './run-handler.ts';
import type { ServedApi, ServedApis } from './served-apis.ts';

interface DispatcherOptions {
  readonly apis: ServedApis;
  readonly authorizer: Authorizer;
  readonly framePool: FramePool;
  readonly quotas: ClientQuotas;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly metrics: MetricsRegistry;
  /** Lets tests inject faults. Called for each request. */
  readonly intercept?: RequestInterceptor;
}

/** Chooses the handler for a request. Returns either `handler` itself, or a handler that injects a fault. */
export type RequestInterceptor = (handler: AnyApiHandler, context: RequestContext, request: object) => AnyApiHandler;

const HEADER_BYTES = 8;
/**
 * The largest frame that `#frameForHandler` copies. Larger frames have a buffer of their own, and are rare unless they
 * contain records.
 */
const MAX_COPIED_FRAME_BYTES = 64 * 1024;

type Respond = (response: ResponseChunks | null) => void;

export class Dispatcher implements FrameHandler {
  readonly #options: DispatcherOptions;
  readonly #requestMetrics: RequestMetrics;
  readonly #requestLog: RequestLog;
  /** Requests that wait for `resume`; undefined unless paused. */
  #held: (() => void)[] | undefined;
  readonly #closedListeners: ((connection: PeerConnection) => void)[] = [];

  constructor(options: DispatcherOptions) {
    this.#options = options;
    this.#requestMetrics = new RequestMetrics(options.metrics);
    this.#requestLog = new RequestLog(options.logger);
  }

  /** Delays all requests until `resume`. */
  pause(): void {
    this.#held ??= [];
  }

  /** Handles the delayed requests in the order of their arrival. */
  resume(): void {
    const held = this.#held ?? [];
    this.#held = undefined;
    for (const handle of held) handle();
  }

  /** Calls `listener` for every connection that closes. */
  onConnectionClosed(listener: (connection: PeerConnection) => void): void {
    this.#closedListeners.push(listener);
  }

  onClosed(connection: PeerConnection): void {
    for (const listener of this.#closedListeners) listener(connection);
  }

  overlaps(frame: Buffer): boolean {
    return this.#handlerOf(frame)?.overlaps === true;
  }

  /**
   * Code path: produce, step 2 — checks version and authentication, decodes the request, and applies quotas to the
   * response.
   * Code path: fetch, step 2 — checks version and authentication, decodes the request, and applies quotas to the
   * response.
   */
  handle(connection: PeerConnection, frame: Buffer, respond: Respond): void {
    if (this.#held !== undefined) {
      this.#held.push(() => this.handle(connection, frame, respond));
      return;
    }

    const startMs = this.#options.clock.monotonicMs();
    const decoded = this.#decode(connection, this.#frameForHandler(frame), respond);
    if (decoded === undefined) return;

    const { api, request, context } = decoded;
    const { quotas, clock, logger } = this.#options;
    const metrics = this.#requestMetrics;
    const { isDetailed } = metrics;

    // How long the request blocked the event loop. The measurement ends when the handler responds or first waits.
    let busyMs: number | undefined;
    let throttleMs = 0;

    const encode = (message: object): ResponseChunks => {
      let response = message;
      if (quotas.isEnabled) {
        throttleMs = this.#throttle(api, context, request, message, busyMs ?? clock.monotonicMs() - startMs);
        if (throttleMs > 0) response = { ...message, throttleTimeMs: throttleMs };
      }
      if (isDetailed) metrics.onResponse(api.handler.api, response);
      return this.#encode(api.handler, context, response);
    };

    const handler = this.#options.intercept?.(api.handler, context, request) ?? api.handler;
    runHandler({ handler, context, request, logger, encode }, (chunks, error) => {
      if (chunks === undefined) context.connection.close(`request ${context.apiKey} failed: ${messageOf(error)}`);
      if (api.handler.recyclesFrame === true) this.#options.framePool.release(frame);
      const elapsedMs = clock.monotonicMs() - startMs;
      metrics.onCompleted(api.apiKey, elapsedMs);
      this.#requestLog.onCompleted(context, elapsedMs);
      respond(chunks ?? null);
      if (!isDetailed) return;
      const localMs = busyMs ?? elapsedMs;
      const sendMs = clock.monotonicMs() - startMs - elapsedMs;
      const isFromBroker = api.handler.isFromBroker?.(request) === true;
      metrics.onPhases(api.apiKey, context.apiVersion, isFromBroker, localMs, elapsedMs - localMs, throttleMs, sendMs);
    });
    if (quotas.isEnabled || isDetailed) busyMs = clock.monotonicMs() - startMs;
  }

  /**
   * Builds an error response that rejects the whole request without handling it. Returns null if the API has no such
   * response.
   */
  rejectionResponse(connection: PeerConnection, frame: Buffer, errorCode: ErrorCode): ResponseChunks | null {
    const decoded = this.#decode(connection, frame, () => {});
    if (decoded === undefined) return null;
    const { api, request, context } = decoded;
    const message = api.handler.failure?.(request, errorCode, context, null) ?? null;
    return message === null
      ? null
      : this.#encode(api.handler, context, withoutEmptyErrorMessages(api.handler.api, message));
  }

  #handlerOf(frame: Buffer): AnyApiHandler | undefined {
    return frame.length < HEADER_BYTES ? undefined : this.#options.apis.get(frame.readInt16BE(0))?.handler;
  }

  /**
   * Returns the frame to pass to the handler. If the handler may keep views of the frame, the frame is copied and the
   * original is released. The original is part of a slab of the buffer pool. A view of it would keep the whole slab
   * from being reused until a full garbage collection.
   */
  #frameForHandler(frame: Buffer): Buffer {
    if (this.#handlerOf(frame)?.recyclesFrame === true || frame.length > MAX_COPIED_FRAME_BYTES) return frame;
    const copy = Buffer.from(frame);
    this.#options.framePool.release(frame);
    return copy;
  }

  #decode(
    connection: PeerConnection,
    frame: Buffer,
    respond: Respond,
  ): { api: ServedApi; request: object; context: RequestContext } | undefined {
    if (frame.length < HEADER_BYTES) {
      connection.close(`request of ${frame.length} bytes is shorter than a request header`);
      return undefined;
    }

    const apiKey = frame.readInt16BE(0);
    const apiVersion = frame.readInt16BE(2);
    const api = this.#options.apis.get(apiKey);
    if (api === undefined || !this.#options.apis.serves(apiKey, apiVersion)) {
      if (apiKey === ApiKey.API_VERSIONS && api !== undefined)
        this.#respondToUnknownApiVersions(connection, frame, api, respond);
      else connection.close(`API ${apiKey} version ${apiVersion} is not served`);
      return undefined;
    }

    try {
      const parsed = decodeRequestFrame(frame);
      const request = api.handler.api.decodeRequest(parsed.body, apiVersion);
      return { api, request, context: this.#context(connection, parsed, frame.length) };
    } catch (error) {
      connection.close(`cannot decode API ${apiKey} version ${apiVersion}: ${messageOf(error)}`);
      return undefined;
    }
  }

  #context(connection: PeerConnection, frame: RequestFrame, frameBytes: number): RequestContext {
    return new RequestContext(
      connection,
      {
        apiKey: frame.apiKey,
        apiVersion: frame.apiVersion,
        correlationId: frame.header.correlationId,
        clientId: frame.header.clientId,
        frameBytes,
      },
      this.#options.authorizer,
      this.#options.clock,
      this.#options.logger,
    );
  }

  /**
   * Mutes the connection if the client is throttled. Returns the longest throttle time of all quotas, which the
   * response must report (KIP-219).
   */
  #throttle(
    { handler, isClusterAction }: ServedApi,
    context: RequestContext,
    request: object,
    message: object,
    busyMs: number,
  ): number {
    if (isClusterAction || handler.isFromBroker?.(request) === true) return 0;
    const { throttleTimeMs = 0 } = message as { throttleTimeMs?: number };
    const throttleMs = Math.max(throttleTimeMs, Math.round(this.#options.quotas.onHandled(context, busyMs)));
    if (throttleMs > 0) context.connection.mute(throttleMs);
    return throttleMs;
  }

  /** @throws Error if a value does not fit into its field. */
  #encode(handler: AnyApiHandler, { correlationId, apiKey, apiVersion }: RequestContext, message: object) {
    return encodeResponseFrame(correlationId, apiKey, apiVersion, handler.api.encodeResponse, message);
  }

  /**
   * Responds to an ApiVersions request of an unsupported version. The response has version 0, which every client can
   * read, and lists the supported versions (KIP-511).
   */
  #respondToUnknownApiVersions(connection: PeerConnection, frame: Buffer, api: ServedApi, respond: Respond): void {
    const correlationId = frame.readInt32BE(4);
    const message = {
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: ApiKey.API_VERSIONS, minVersion: api.minVersion, maxVersion: api.maxVersion }],
      throttleTimeMs: 0,
      supportedFeatures: [],
      finalizedFeaturesEpoch: -1n,
      finalizedFeatures: [],
      zkMigrationReady: false,
    };
    this.#requestMetrics.onCompleted(ApiKey.API_VERSIONS, 0);
    if (!connection.isClosed)
      respond(encodeResponseFrame(correlationId, ApiKey.API_VERSIONS, 0, encodeApiVersionsResponse, message));
  }
}
