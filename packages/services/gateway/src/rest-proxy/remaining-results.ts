import { AdminError } from '@skarab/client';

/** The errors for a topic or group that was deleted after it had been listed. */
const MISSING = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'GROUP_ID_NOT_FOUND']);

/**
 * Returns the results of an admin call for several topics or groups, omitting any that no longer exist.
 *
 * @throws any other error of the call.
 */
export async function remainingResults<Result>(call: Promise<Result[]>): Promise<Result[]> {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof AdminError) || ![...error.failures.values()].every(({ code }) => MISSING.has(code)))
      throw error;
    return error.results as Result[];
  }
}
