/**
 * The response callback of a request. A parked JoinGroup or SyncGroup keeps it in the member that has sent the request.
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
