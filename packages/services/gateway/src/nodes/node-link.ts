/**
 * Passes requests between the nodes of a gateway through a Kafka topic. Nodes therefore need not know each other's
 * addresses. The only secret that they need is their Kafka credentials.
 */
import { type Clock, checkVersion, type Logger, type Random, withDeadline } from '@skarab/base';
import type { ConsumerRecord, Kafka } from '@skarab/client';
import { HttpError } from '@skarab/http';
import { type PreparedTopic, prepareTopic, TopicLog } from '@skarab/service';
import { toRestError } from '../requests/kafka-failure.ts';

/** Every version of a message has these fields, and every version of a request has `from`. */
interface Message {
  readonly id: string;
  readonly version?: number;
}

interface Request extends Message {
  /** The ID of the node that waits for the response. */
  readonly from: string;
  /** The name of the handler that serves the request. */
  readonly kind: string;
  readonly request: unknown;
}

interface Response extends Message {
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
  readonly random: Random;
  readonly logger: Logger;
}

const TOPIC = {
  name: '_skarab_gateway_messages',
  partitions: 1,
  configs: { 'cleanup.policy': 'delete', 'retention.ms': '600000', 'segment.ms': '600000' },
  from: 'latest',
} as const;
const ID_BYTES = 8;

export class NodeLink {
  readonly #options: NodeLinkOptions;
  readonly #log: TopicLog;
  readonly #pending = new Map<string, (response: Response) => void>();
  /** A random prefix that keeps this link's request IDs distinct from those of the node's earlier links. */
  readonly #idPrefix: string;
  #requestCount = 0;

  /**
   * Resolves when this node is ready to receive requests.
   *
   * @throws AdminError
   */
  static async open(options: NodeLinkOptions): Promise<NodeLink> {
    await using admin = options.kafka.admin();
    return new NodeLink(options, await prepareTopic(admin, TOPIC, options.clock));
  }

  private constructor(options: NodeLinkOptions, topic: PreparedTopic) {
    const { kafka, clock, random, logger } = options;
    this.#options = options;
    this.#idPrefix = Buffer.from(random.bytes(ID_BYTES)).toString('base64url');
    this.#log = new TopicLog(topic, { kafka, clock, logger, apply: (record) => this.#onRecord(record) });
  }

  /** False once reading the topic has failed. The caller must then open a new link. */
  get isUsable(): boolean {
    return this.#log.isUsable;
  }

  /**
   * Sends a request to a node, and resolves with its response.
   *
   * @throws the other node's HttpError.
   * @throws HttpError 504 if the node does not respond, for example after a crash.
   * @throws ClientError
   */
  async send(nodeId: string, kind: string, request: unknown, timeoutMs: number): Promise<unknown> {
    const id = `${this.#idPrefix}-${this.#requestCount++}`;
    const { promise, resolve } = Promise.withResolvers<Response>();
    this.#pending.set(id, resolve);
    const outcome = withDeadline(this.#options.clock, timeoutMs, promise, (): Response => {
      return { id, failure: { status: 504, message: `node ${nodeId} of the gateway does not respond` } };
    });
    try {
      await this.#write(nodeId, { id, from: this.#options.nodeId, kind, request });
      const { version, response, failure } = await outcome;
      checkVersion('gateway-messages', version, `the response of node ${nodeId}`);
      if (failure !== undefined) throw new HttpError(failure.status, failure.message);
      return response;
    } finally {
      this.#pending.delete(id);
    }
  }

  close(): Promise<void> {
    return this.#log.close();
  }

  #write(nodeId: string, message: Request | Response): Promise<void> {
    return this.#log.append(0, nodeId, JSON.stringify(message));
  }

  #onRecord(record: ConsumerRecord<string, string>): void {
    if (record.key !== this.#options.nodeId) return;
    const message = JSON.parse(record.value ?? '') as Request | Response;
    if ('from' in message) void this.#respond(message);
    else this.#pending.get(message.id)?.(message);
  }

  async #respond(request: Request): Promise<void> {
    try {
      await this.#write(request.from, await this.#handle(request));
    } catch (error) {
      this.#options.logger.warn({ error: String(error) }, 'cannot respond to another node');
    }
  }

  async #handle({ id, version, from, kind, request }: Request): Promise<Response> {
    try {
      checkVersion('gateway-messages', version, `the request of node ${from}`);
      const handle = this.#options.handlers.get(kind);
      if (handle === undefined) throw new HttpError(501, `this node does not know ${kind}`);
      return { id, response: await handle(request) };
    } catch (error) {
      const { status, message } = toRestError(error) ?? new HttpError(500, 'internal error');
      return { id, failure: { status, message } };
    }
  }
}
