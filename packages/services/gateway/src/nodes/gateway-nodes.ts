/**
 * Sends requests between gateway nodes. All gateway processes that use the same Kafka cluster are nodes of one gateway.
 * The link between them is opened on first use.
 */
import { OnDemand } from '@skarab/service';
import { type NodeHandler, NodeLink, type NodeLinkOptions } from './node-link.ts';

const ID_BYTES = 6;
const TIMEOUT_MS = 5000;

export class GatewayNodes {
  /** The ID of this node. It is random, and changes with every start. */
  readonly ownId: string;
  readonly #handlers = new Map<string, NodeHandler>();
  readonly #link: OnDemand<NodeLink>;

  constructor(options: Omit<NodeLinkOptions, 'nodeId' | 'handlers'>) {
    this.ownId = Buffer.from(options.random.bytes(ID_BYTES)).toString('base64url');
    this.#link = new OnDemand(() => NodeLink.open({ ...options, nodeId: this.ownId, handlers: this.#handlers }));
  }

  /** Registers the handler for one kind of request from other nodes. */
  serve(kind: string, handle: NodeHandler): void {
    this.#handlers.set(kind, handle);
  }

  /**
   * Resolves when other nodes can reach this node.
   *
   * @throws AdminError
   */
  async open(): Promise<void> {
    await this.#link.get();
  }

  /**
   * Sends a request to a node and returns its response.
   *
   * @throws the other node's HttpError.
   * @throws HttpError 504 if the node does not respond in time.
   * @throws ClientError
   * @throws AdminError
   */
  async send(nodeId: string, kind: string, request: unknown, timeoutMs: number = TIMEOUT_MS): Promise<unknown> {
    const link = await this.#link.get();
    return link.send(nodeId, kind, request, timeoutMs);
  }

  close(): Promise<void> {
    return this.#link.close();
  }
}
