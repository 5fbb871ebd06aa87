/**
 * Tracks the requests from other nodes that have not been answered yet, by token. Once `MAX_REQUESTS` are pending,
 * further requests are rejected.
 */
import { ErrorCode } from '@skarab/protocol';
import { errorResponse, type RaftRequest, type RaftResponse } from '../core/raft-messages.ts';

/** Maximum number of pending requests. */
const MAX_REQUESTS = 10_000;

interface PendingRequest {
  readonly request: RaftRequest;
  readonly resolve: (response: RaftResponse) => void;
}

export class IncomingRequests {
  readonly #pending = new Map<number, PendingRequest>();
  #nextToken = 1;
  #isClosed = false;

  /** Submits a request under a new token; resolves with its response. */
  register(request: RaftRequest, submit: (token: number) => void): Promise<RaftResponse> {
    if (this.#isClosed || this.#pending.size >= MAX_REQUESTS) {
      return Promise.resolve(errorResponse(request.apiKey, ErrorCode.BROKER_NOT_AVAILABLE));
    }
    const token = this.#nextToken++;
    return new Promise((resolve) => {
      this.#pending.set(token, { request, resolve });
      submit(token);
    });
  }

  /** Resolves a pending request; unknown tokens are ignored. */
  respond(token: number, response: RaftResponse): void {
    const pending = this.#pending.get(token);
    this.#pending.delete(token);
    pending?.resolve(response);
  }

  /** Rejects all pending and future requests with BROKER_NOT_AVAILABLE. */
  close(): void {
    this.#isClosed = true;
    for (const { request, resolve } of this.#pending.values()) {
      resolve(errorResponse(request.apiKey, ErrorCode.BROKER_NOT_AVAILABLE));
    }
    this.#pending.clear();
  }
}
