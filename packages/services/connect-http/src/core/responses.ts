/**
 * Decides from an HTTP response whether its records were delivered, should be retried, or were rejected.
 * Source: RFC 9110.
 */

/**
 * The outcome of a request. `rejected` means that the endpoint does not accept these particular records.
 * `misconfigured` means that it would accept no record, so the task fails instead of dropping records one by one.
 */
export type ResponseOutcome = 'delivered' | 'retry' | 'rejected' | 'misconfigured';

const TEMPORARY = new Set([408, 423, 425, 429]);
const ABOUT_CONTENT = new Set([400, 409, 412, 413, 422]);
/** The cap on Retry-After, so that an endpoint cannot pause a task indefinitely. */
const MAX_RETRY_AFTER_MS = 3_600_000;

export function classifyStatus(status: number): ResponseOutcome {
  if (status >= 200 && status < 300) return 'delivered';
  if (status >= 500 || TEMPORARY.has(status)) return 'retry';
  return ABOUT_CONTENT.has(status) ? 'rejected' : 'misconfigured';
}

/**
 * Parses a Retry-After header (seconds or an HTTP date) into a delay in milliseconds. Returns 0 if the header is
 * missing or invalid.
 */
export function retryAfterMs(header: string | undefined, nowMs: number): number {
  const waitMs = /^\d+$/.test(header ?? '') ? 1000 * Number(header) : Date.parse(header ?? '') - nowMs;
  return waitMs > 0 ? Math.min(waitMs, MAX_RETRY_AFTER_MS) : 0;
}
