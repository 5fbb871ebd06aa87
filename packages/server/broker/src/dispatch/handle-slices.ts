import { nextTurn } from '@skarab/base';
import type { RequestContext } from './request-context.ts';

const SLICE_SIZE = 1000;

/** Handles a list in slices, and yields to the event loop between them. `handle` is called at least once. */
export async function handleSlices<Element, Result>(
  { clock }: Pick<RequestContext, 'clock'>,
  elements: readonly Element[],
  handle: (slice: Element[]) => Promise<readonly Result[]>,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let start = 0; start === 0 || start < elements.length; start += SLICE_SIZE) {
    if (start > 0) await nextTurn(clock);
    for (const result of await handle(elements.slice(start, start + SLICE_SIZE))) results.push(result);
  }
  return results;
}
