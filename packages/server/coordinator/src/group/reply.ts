/**
 * The response callback of a request. For a parked JoinGroup or SyncGroup, the member that has sent the request holds
 * the callback.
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
