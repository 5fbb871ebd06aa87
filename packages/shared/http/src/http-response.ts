/** The response that a handler returns. `text` and `json` build the common kinds. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /**
   * The whole body, or pieces that are produced as fast as the client reads them. An `Iterable` is compressed for clients that accept gzip. Each piece of an
   * `AsyncIterable` is sent immediately and uncompressed, and the iterator's `return` is called when the client leaves.
   */
  readonly body: string | Uint8Array | Iterable<string> | AsyncIterable<string | Uint8Array>;
}

/** Returns a response of plain text, or of another textual `contentType`. */
export function text(
  status: number,
  body: HttpResponse['body'],
  contentType = 'text/plain; charset=utf-8',
): HttpResponse {
  return { status, headers: { 'content-type': contentType }, body };
}

/** Returns `value` as JSON. */
export function json(status: number, value: unknown): HttpResponse {
  return text(status, JSON.stringify(value), 'application/json');
}
