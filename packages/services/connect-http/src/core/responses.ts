/** What the response of an endpoint means for the records of the request. Source: RFC 9110. */

/** `refused` is about these records, and `misconfigured` about all records, which must then not be given up one by one. */
export type Verdict = 'delivered' | 'retry' | 'refused' | 'misconfigured';

const TEMPORARY = new Set([408, 423, 425, 429]);
const ABOUT_CONTENT = new Set([400, 409, 412, 413, 422]);
/** An endpoint cannot stop a task for longer than this. */
const MAX_RETRY_AFTER_MS = 3_600_000;

export function verdictOf(status: number): Verdict {
  if (status >= 200 && status < 300) return 'delivered';
  if (status >= 500 || TEMPORARY.has(status)) return 'retry';
  return ABOUT_CONTENT.has(status) ? 'refused' : 'misconfigured';
}

/** Returns the wait that the header Retry-After asks for, as seconds or as a date. It is 0 without a valid header. */
export function retryAfterMs(header: string | undefined, nowMs: number): number {
  const waitMs = /^\d+$/.test(header ?? '') ? 1000 * Number(header) : Date.parse(header ?? '') - nowMs;
  return waitMs > 0 ? Math.min(waitMs, MAX_RETRY_AFTER_MS) : 0;
}
