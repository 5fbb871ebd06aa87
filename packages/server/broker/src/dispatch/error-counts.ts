/** Counts the error codes of one API's responses. */
import type { AnyApi } from '@skarab/protocol';
import type { Counter } from '@skarab/telemetry';

type Message = Readonly<Record<string, unknown>>;

export class ErrorCounts {
  readonly #counterOf: (errorCode: number) => Counter;
  readonly #counters = new Map<number, Counter>();
  /**
   * The property path to each error code in a response. The paths are determined when the first response is counted.
   */
  #paths: readonly (readonly string[])[] | undefined;

  constructor(counterOf: (errorCode: number) => Counter) {
    this.#counterOf = counterOf;
  }

  add(api: AnyApi, response: object): void {
    this.#paths ??= api.errorCodes.map((path) => path.split('.'));
    for (const path of this.#paths) this.#addBelow(response, path, 0);
  }

  #addBelow(value: unknown, path: readonly string[], depth: number): void {
    if (typeof value === 'number') this.#count(value);
    else if (Array.isArray(value)) for (const element of value) this.#addBelow(element, path, depth);
    else if (value != null) this.#addBelow((value as Message)[path[depth]!], path, depth + 1);
  }

  #count(errorCode: number): void {
    let counter = this.#counters.get(errorCode);
    if (counter === undefined) {
      counter = this.#counterOf(errorCode);
      this.#counters.set(errorCode, counter);
    }
    counter.add();
  }
}
