import { bytesOf, toByteKey } from '../formats/fields.ts';
import type { SerdeTraits } from '../formats/serdes.ts';
import { Codec } from '../state/codec.ts';
import { StreamsError } from '../streams-error.ts';
import { fullNameOf, type Source } from '../topology/graph-node.ts';
import { ADVICE, findDifference, SAMPLE_SIZE } from './key-checks.ts';
import type { TaskContext } from './task-context.ts';

/** It throws for a key that cannot match, which is then the error of its record. */
export type KeyCheck = (key: unknown, bytes: Uint8Array) => void;

/** If this many keys differ, and they are most of those so far, the serde is at fault and not single records. */
const MIN_ODD_KEYS = 3;

/** Returns the check for an input that is joined with a repartition topic, or undefined if it needs none. */
export function createInputKeyCheck(task: TaskContext, topic: string, source: Source): KeyCheck | undefined {
  const other = [...(source.keyPeers ?? [])].find(({ role }) => role === 'internal');
  // Partition 0 may be the only one, and then all keys meet. If there are others, their tasks notice the difference.
  if (other === undefined || source.role === 'internal' || task.partition === 0) return undefined;
  if ([source, other].some(({ key }) => (key as SerdeTraits).windowSize)) return undefined;
  const otherTopic = fullNameOf(other.topics[0]!, task.applicationId);
  task.prepare(other.key, otherTopic, true, 'write');
  const codec = new Codec(other.key, otherTopic, true);
  const oddKeys = new Set<string>();
  let count = 0;

  return (key, bytes) => {
    const difference = count++ < SAMPLE_SIZE && findDifference(bytes, () => bytesOf(codec.encode(key)));
    if (!difference) return;
    const message = `the keys of ${topic} and ${otherTopic} cannot match, because they go to different partitions: ${difference}. ${ADVICE}, or repartition ${topic} too`;
    const error = new StreamsError('TOPOLOGY', message);
    oddKeys.add(toByteKey(bytes));
    throw oddKeys.size >= MIN_ODD_KEYS && 2 * oddKeys.size > count ? task.failFatally(error) : error;
  };
}
