/**
 * Passes requests between the nodes of a gateway through a Kafka topic. So nodes need neither each other's addresses nor a secret besides their Kafka login.
 */
import type { Clock, Logger } from '@skarab/base';
import { type Consumer, json, type Kafka, type Producer, text } from '@skarab/client';
import { HttpError } from '@skarab/http';
import { restErrorOf } from '../requests/kafka-failure.ts';

interface Request {
  readonly id: string;
  /** The node that waits for the response. */
  readonly from: string;
  /** The name of the handler that serves the request. */
  readonly kind: string;
  readonly request: unknown;
}

interface Response {
  readonly id: string;
  readonly response?: unknown;
  readonly failure?: { readonly status: number; readonly message: string };
}

export type NodeHandler = (request: unknown) => Promise<unknown>;

export interface NodeLinkOptions {
  readonly kafka: Kafka;
  /** The unique ID of this node. */
  readonly nodeId: string;
  readonly handlers: ReadonlyMap<string, NodeHandler>;
  readonly clock: Clock;
  readonly logger: Logger;
}

const TOPIC = {
  name: '_skarab_gateway_messages',
  partitions: 1,
  configs: { 'cleanup.policy': 'delete', 'retention.ms': '600000', 'segment.ms': '600000' },
};
const WRITE_TIMEOUT_MS = 5000;

export class NodeLink {
  readonly #options: NodeLinkOptions;
  readonly #producer: Producer<string, unknown>;
  readonly #consumer: Consumer<string, Request | Response | undefined>;
  readonly #pending = new Map<string, (response: Response) => void>();
  #hasFailed = false;

  /** Resolves when this node is ready to receive requests. Errors: AdminError. */
  static async open(options: NodeLinkOptions): Promise<NodeLink> {
    const admin = options.kafka.admin();
    try {
      await admin.ensureTopic(TOPIC);
      const { offset } = await admin.listOffsets({ topic: TOPIC.name, partition: 0, at: 'latest' });
      return new NodeLink(options, offset);
    } finally {
      await admin.close();
    }
  }

  private constructor(options: NodeLinkOptions, offset: number) {
    const { kafka, logger } = options;
    this.#options = options;
    this.#producer = kafka.producer({
      key: text,
      value: json<unknown>(),
      lingerMs: 0,
      maxBlockMs: WRITE_TIMEOUT_MS,
      deliveryTimeoutMs: WRITE_TIMEOUT_MS,
      requestTimeoutMs: WRITE_TIMEOUT_MS,
    });
    this.#consumer = kafka.consumer({ key: text, value: { deserialize: parseMessage } });
    this.#consumer.assign([{ topic: TOPIC.name, partition: 0, offset }]);
    void this.#read().catch((error: unknown) => {
      this.#hasFailed = true;
      logger.error({ topic: TOPIC.name, error: String(error) }, 'cannot receive messages of other nodes');
    });
  }

  /** False once reading the topic has failed. The caller must then open a new link. */
  get isUsable(): boolean {
    return !this.#hasFailed;
  }

  /** Errors: the other node's HttpError, or 504 if that node does not respond, such as after a crash; ClientError. */
  async send(nodeId: string, kind: string, request: unknown, timeoutMs: number): Promise<unknown> {
    const id = crypto.randomUUID();
    const { promise, resolve, reject } = Promise.withResolvers<Response>();
    // Avoid an unhandled rejection: the timeout may fire while the request is still being produced.
    promise.catch(() => {});
    this.#pending.set(id, resolve);
    const timer = this.#options.clock.after(timeoutMs, () =>
      reject(new HttpError(504, `node ${nodeId} of the gateway does not respond`)),
    );
    try {
      await this.#write(nodeId, { id, from: this.#options.nodeId, kind, request });
      const { response, failure } = await promise;
      if (failure !== undefined) throw new HttpError(failure.status, failure.message);
      return response;
    } finally {
      timer.cancel();
      this.#pending.delete(id);
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.#consumer.close(), this.#producer.close().catch(() => {})]);
  }

  async #write(key: string, value: Request | Response): Promise<void> {
    await this.#producer.send({ topic: TOPIC.name, partition: 0, key, value });
  }

  async #read(): Promise<void> {
    for await (const { key, value } of this.#consumer) {
      if (key !== this.#options.nodeId || value === null || value === undefined) continue;
      if ('from' in value) void this.#respond(value);
      else this.#pending.get(value.id)?.(value);
    }
  }

  async #respond({ id, from, kind, request }: Request): Promise<void> {
    try {
      await this.#write(from, await this.#outcomeOf(id, kind, request));
    } catch (error) {
      this.#options.logger.warn({ error: String(error) }, 'cannot respond to another node');
    }
  }

  async #outcomeOf(id: string, kind: string, request: unknown): Promise<Response> {
    try {
      const handle = this.#options.handlers.get(kind);
      if (handle === undefined) throw new HttpError(501, `this node does not know ${kind}`);
      return { id, response: await handle(request) };
    } catch (error) {
      const { status, message } = restErrorOf(error) ?? new HttpError(500, 'internal error');
      return { id, failure: { status, message } };
    }
  }
}

/** Returns undefined for anything but a JSON object, so that a malformed message cannot break the link. */
function parseMessage(value: Uint8Array): Request | Response | undefined {
  try {
    const message: unknown = JSON.parse(Buffer.from(value).toString());
    return typeof message === 'object' && message !== null ? (message as Request | Response) : undefined;
  } catch {
    return undefined;
  }
}
