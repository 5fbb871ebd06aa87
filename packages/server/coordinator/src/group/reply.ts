/**
 * The response callback of a request. While a JoinGroup or SyncGroup waits for its response, the callback is stored in
 * the member that sent the request.
 */

/** Sends the first response; later ones are ignored. */
export class Reply<R> {
  #deliver: ((response: R) => void) | null;

  constructor(deliver: (response: R) => void) {
    this.#deliver = deliver;
  }

  send(response: R): void {
    const deliver = this.#deliver;
    this.#deliver = null;
    deliver?.(response);
  }
}
