/** A client's connection through a proxy. Like a broker, it handles one request at a time. */
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { apiCodecs, apiInfo, decodeRequestFrame, FrameAssembler, type RequestFrame } from '@skarab/protocol';
import type { ApiName } from '@skarab/testing';
import { RawClient } from '../../raw-client/raw-client.ts';
import type { ErrorResponses } from './error-responses.ts';
import type { ProxyOutages } from './proxy-outages.ts';
import type { ProxiedRequest, ProxyScript } from './proxy-script.ts';

/** A listener of a broker on 127.0.0.1. */
export interface Target {
  readonly brokerId: number;
  readonly port: number;
}

interface ProxyDependencies {
  readonly faults: ProxyScript;
  readonly network: ProxyOutages;
  readonly errors: ErrorResponses;
  /** Replaces the addresses of brokers in a response with those of the proxy. */
  redirect(response: Buffer): void;
}

const MAX_REQUEST_BYTES = 100 << 20;
/** Longer than any test. */
const RESPONSE_TIMEOUT_MS = 600_000;
const MEMORY = { acquire: (length: number) => Buffer.alloc(length), release: () => {} };

export class ProxyConnection {
  readonly #socket: Socket;
  readonly #brokerId: number;
  readonly #parts: ProxyDependencies;
  readonly #broker: Promise<RawClient>;
  /** Undefined until the first request. */
  #clientId: string | null | undefined;
  /** Resolves when all received requests have been handled. */
  #handled: Promise<unknown> = Promise.resolve();
  #isDropped = false;

  constructor(socket: Socket, { brokerId, port }: Target, parts: ProxyDependencies) {
    this.#socket = socket;
    this.#brokerId = brokerId;
    this.#parts = parts;
    this.#broker = RawClient.connect(port);
    // End the socket only after the broker's last response, such as the error for a wrong password, has reached the
    // client.
    const end = (): void => this.#enqueue(async () => void socket.end());
    this.#broker.then(({ closed }) => closed).then(end, end);
    const frames = new FrameAssembler(MAX_REQUEST_BYTES, MEMORY, (frame) => this.#enqueue(() => this.#handle(frame)));
    socket.on('data', (chunk: Buffer) => {
      if (frames.push(chunk, chunk.length) !== undefined) this.drop();
    });
    // Ignore the error, because a 'close' event follows.
    socket.on('error', () => {});
    socket.on('close', () => this.#enqueue(async () => this.drop()));
  }

  get isCut(): boolean {
    return this.#clientId !== undefined && this.#parts.network.isCut(this.#clientId);
  }

  /** Closes both sides, and discards the requests that have not been passed on. */
  drop(): void {
    this.#isDropped = true;
    this.#socket.destroy();
    this.#broker.then(
      (broker) => broker.close(),
      () => {},
    );
  }

  #enqueue(step: () => Promise<void>): void {
    this.#handled = this.#handled.then(step).catch(() => this.drop());
  }

  async #handle(bytes: Buffer): Promise<void> {
    const { faults, network, errors } = this.#parts;
    const frame = decodeRequestFrame(bytes);
    const { clientId } = frame.header;
    this.#clientId = clientId;
    await network.untilNotSilent(clientId);
    if (this.#isDropped || this.isCut) return this.drop();

    const request: ProxiedRequest = {
      api: apiInfo(frame.apiKey)!.name as ApiName,
      clientId,
      brokerId: this.#brokerId,
      message: apiCodecs.get(frame.apiKey)!.request.decode(frame.body, frame.apiVersion),
    };
    const effect = faults.take(request);
    if (effect?.type === 'drop') return this.drop();

    if (effect?.type === 'delay') await sleep(effect.delayMs);
    const response = await (effect?.type === 'fail'
      ? errors.create(frame, request, effect.error)
      : this.#pass(bytes, frame, request));
    await network.untilNotSilent(clientId);
    if (response !== undefined) this.#socket.write(response);
  }

  /** Sends the client's own bytes to the broker. Returns its response with the length, if the request has one. */
  async #pass(bytes: Buffer, { header }: RequestFrame, { api, message }: ProxiedRequest): Promise<Buffer | undefined> {
    const broker = await this.#broker;
    broker.write(withLength(bytes));
    if ('acks' in message && message.acks === 0) return undefined;
    const response = withLength(await broker.responseTo(header.correlationId, api, RESPONSE_TIMEOUT_MS));
    this.#parts.redirect(response);
    return response;
  }
}

function withLength(frame: Buffer): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(4), frame]);
  bytes.writeInt32BE(frame.length);
  return bytes;
}
