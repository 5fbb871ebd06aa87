/** Sends requests between the nodes of a gateway, which are all gateway processes that use the same Kafka cluster. The link is opened on first use. */
import { randomBytes } from 'node:crypto';
import type { Clock, Logger } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { type NodeHandler, NodeLink } from './node-link.ts';

const ID_BYTES = 6;
const TIMEOUT_MS = 5000;

export interface GatewayNodesOptions {
  readonly kafka: Kafka;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class GatewayNodes {
  /** The ID of this node. It is random, and changes with every start. */
  readonly ownId: string = randomBytes(ID_BYTES).toString('base64url');
  readonly #options: GatewayNodesOptions;
  readonly #handlers = new Map<string, NodeHandler>();
  #link: Promise<NodeLink> | undefined;

  constructor(options: GatewayNodesOptions) {
    this.#options = options;
  }

  /** Registers the handler for one kind of request from other nodes. */
  serve(kind: string, handle: NodeHandler): void {
    this.#handlers.set(kind, handle);
  }

  /** Resolves when other nodes can reach this node. Errors: AdminError. */
  async open(): Promise<void> {
    await this.#open();
  }

  /** Sends a request to a node and returns its response. Errors: the other node's HttpError, or 504 if it does not respond in time; ClientError, AdminError. */
  async send(nodeId: string, kind: string, request: unknown, timeoutMs: number = TIMEOUT_MS): Promise<unknown> {
    const link = await this.#open();
    return link.send(nodeId, kind, request, timeoutMs);
  }

  async close(): Promise<void> {
    const link = await this.#link?.catch(() => undefined);
    await link?.close();
  }

  async #open(): Promise<NodeLink> {
    this.#link ??= NodeLink.open({ ...this.#options, nodeId: this.ownId, handlers: this.#handlers });
    const opening = this.#link;
    const link = await opening.catch((error: unknown) => {
      if (this.#link === opening) this.#link = undefined;
      throw error;
    });
    if (link.isUsable) return link;
    if (this.#link === opening) {
      this.#link = undefined;
      await link.close();
    }
    return this.#open();
  }
}
