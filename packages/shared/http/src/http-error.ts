import { KafkaError } from '@skarab/base';

/** A handler throws this error to respond with `status`. The client sees `message`. */
export class HttpError extends KafkaError {
  override readonly name: string = 'HttpError';
  readonly status: number;
  /** Headers to add to the response. */
  readonly headers: Readonly<Record<string, string>>;

  constructor(status: number, message: string, headers: Readonly<Record<string, string>> = {}) {
    super('HTTP', message);
    this.status = status;
    this.headers = headers;
  }
}
