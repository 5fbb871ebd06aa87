/** Checks where stored records may be copied to. The bytes never pass through the browser, so masks stay intact. */
import type { ConsumerRecord, TopicDescription } from '@skarab/client';
import type { Masks } from '../core/masks.ts';
import type { ClusterView } from '../host/cluster-view.ts';
import { ConsoleError } from '../host/console-error.ts';
import { describeAuthorized } from './ranges.ts';

/**
 * Checks that the target topic masks all fields that the source topic masks. Also checks that the target exists,
 * because producing could auto-create it.
 *
 * @throws ConsoleError 403, 404.
 * @throws KafkaError
 */
export async function describeTarget(
  view: ClusterView,
  masks: Masks,
  from: string,
  to: string,
): Promise<TopicDescription> {
  if (!masks.allowsCopy(from, to))
    throw new ConsoleError(403, `The topic ${to} would show fields that ${from} masks.`, 'Add it to mask.fields.');
  return describeAuthorized('WRITE', view, to);
}

export const copyOf = (
  { keyBytes, valueBytes }: ConsumerRecord,
  topic: string,
  partition: number | undefined,
  headers: readonly { readonly key: string; readonly value: Uint8Array | null }[],
) => ({
  topic,
  partition,
  key: keyBytes,
  value: valueBytes,
  headers: headers.map(({ key, value }) => [key, value] as const),
});

export type Copy = ReturnType<typeof copyOf>;
