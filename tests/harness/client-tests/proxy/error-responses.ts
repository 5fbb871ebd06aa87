/**
 * Creates error responses of any API and version, by sending the request to an in-process Skarab broker with a scripted
 * fault.
 */
import { apiCodecs, encodeResponseFrame, type RequestFrame } from '@skarab/protocol';
import { type ErrorName, startBroker, type TestBroker } from '@skarab/testing';
import { RawClient } from '../../raw-client/raw-client.ts';
import type { ProxiedRequest } from './proxy-script.ts';

export class ErrorResponses {
  readonly #broker: TestBroker;
  /** One connection keeps the requests in the order of their faults. */
  readonly #client: RawClient;

  private constructor(broker: TestBroker, client: RawClient) {
    this.#broker = broker;
    this.#client = client;
  }

  static async start(): Promise<ErrorResponses> {
    const broker = await startBroker();
    return new ErrorResponses(broker, await RawClient.connect(broker.port));
  }

  /** Returns a frame with its length. */
  async create(
    { apiKey, apiVersion, header }: RequestFrame,
    request: ProxiedRequest,
    error: ErrorName,
  ): Promise<Buffer> {
    this.#broker.faults.fail(request.api, error);
    const response = await this.#client.call(apiKey, apiVersion, request.message);
    const { encode } = apiCodecs.get(apiKey)!.response;
    return Buffer.concat(
      encodeResponseFrame(header.correlationId, apiKey, apiVersion, encode, response) as Uint8Array[],
    );
  }

  close(): Promise<void> {
    this.#client.close();
    return this.#broker.close();
  }
}
