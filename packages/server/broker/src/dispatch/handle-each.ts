/**
 * Handles the elements of a batched request independently: an error affects only the result of its element, and long
 * batches yield to the event loop.
 */
import { KafkaError, stackOf, TimeSlice } from '@skarab/base';
import { ApiError, ErrorCode } from '@skarab/protocol';
import type { RequestContext } from './request-context.ts';
import { DecisionPending } from './request-decisions.ts';

/** After handling elements for this long, `handleEach` yields to the event loop. */
const SLICE_MS = 5;

/**
 * Returns the results in the order of the elements. `failed` creates the result of an element whose handling throws.
 */
export async function handleEach<Element, Result>(
  context: RequestContext,
  elements: readonly Element[],
  handle: (element: Element) => Result | Promise<Result>,
  failed: (element: Element, errorCode: ErrorCode) => Result,
): Promise<Result[]> {
  const handleOne = async (element: Element): Promise<Result> => {
    try {
      return await handle(element);
    } catch (error) {
      if (error instanceof DecisionPending) throw error;
      if (error instanceof ApiError) return failed(element, error.errorCode);
      const { apiKey, apiVersion, logger } = context;
      if (!(error instanceof KafkaError))
        logger.error({ apiKey, apiVersion, error: stackOf(error) }, 'handler failed for one element');
      return failed(element, ErrorCode.UNKNOWN_SERVER_ERROR);
    }
  };

  const slice = new TimeSlice(context.clock, SLICE_MS);
  const results: Result[] = [];
  for (let next = 0; next < elements.length; ) {
    if (next > 0) await slice.renew();
    const begun: Promise<Result>[] = [];
    do begun.push(handleOne(elements[next++]!));
    while (next < elements.length && !slice.isOver);
    for (const each of await Promise.all(begun)) results.push(each);
  }

  return results;
}
