/** The response that a handler returns. `text` and `json` build the common kinds. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  /**
   * The body, in one of these forms:
   * - A string or bytes, which hold the whole body.
   * - An `Iterable` of pieces. They are compressed for clients that accept gzip.
   * - An `AsyncIterable` of pieces. Each piece is sent immediately and uncompressed. The iterator's `return` is called
   *   when the client disconnects.
   *
   * Pieces are requested only as fast as the client reads them.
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
