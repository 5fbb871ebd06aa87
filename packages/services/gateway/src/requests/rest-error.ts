/**
 * Errors in the format of Confluent's REST Proxy. Each has an HTTP status and an error code. The code begins with the
 * digits of the status.
 */

import { HttpError, type HttpResponse, json } from '@skarab/http';
import { INTEGER, noted, titled } from '@skarab/http/api';
import * as v from 'valibot';

export class RestError extends HttpError {
  override readonly name = 'RestError';
  /** The status followed by two digits, such as 40401, or the status alone. */
  readonly errorCode: number;

  constructor(errorCode: number, message: string) {
    super(errorCode > 999 ? Math.floor(errorCode / 100) : errorCode, message);
    this.errorCode = errorCode;
  }
}

/** The body of an error response. */
export const ERROR = titled(
  'Error',
  v.object({ error_code: noted('The status, or the status followed by two digits', INTEGER), message: v.string() }),
);

const TEXTS: Readonly<Record<number, string>> = {
  404: 'HTTP 404 Not Found',
  405: 'HTTP 405 Method Not Allowed',
};

export function renderError(error: HttpError): HttpResponse {
  if (error instanceof RestError) return json(error.status, { error_code: error.errorCode, message: error.message });
  return json(error.status, { error_code: error.status, message: TEXTS[error.status] ?? error.message });
}
