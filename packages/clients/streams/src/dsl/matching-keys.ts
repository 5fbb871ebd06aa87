/** Checks that equal keys of several topics are in the same partition, which requires that they have the same bytes. */
import { Buffer } from 'node:buffer';
import type { Serde } from '@skarab/client';
import { bytesOf } from '../core/formats/fields.ts';
import { serializeNow, unwrapSerde, usesRegistry } from '../core/formats/serdes.ts';
import { throwTopologyError } from '../core/streams-error.ts';
import type { GraphNode } from '../core/topology/graph-node.ts';

const SAMPLES = [1, 1n, 'a', '1', true];
const CONTEXT = { topic: '', isKey: true };

/**
 * Throws if the key serdes of these sources are known to differ. It also has their keys compared at run time,
 * because only the records show how another program writes and partitions them.
 */
export function requireMatchingKeys(nodes: readonly GraphNode[]): void {
  // The responses of a foreign-key join are not partitioned by their keys.
  const sources = nodes.map(({ source }) => source!).filter(({ writer }) => writer?.choosesPartition !== true);
  const isAlone = sources.flatMap(({ topics }) => topics).length < 2;
  for (const [index, a] of sources.entries()) {
    if (!isAlone) a.keyPeers = new Set([...(a.keyPeers ?? []), ...sources]);
    const b = sources.slice(index + 1).find(({ key }) => differ(unwrapSerde(a.key), unwrapSerde(key)));
    if (b !== undefined)
      throwTopologyError(
        `the keys of ${a.topics[0]!.name} and ${b.topics[0]!.name} cannot match, because their serdes write different bytes, which go to different partitions: use one serde, or repartition a stream with the other side's, as in repartition({ name, key })`,
      );
  }
}

/** Serdes do not name their format, so this tries keys that both can write and read back. */
function differ(a: Serde<unknown>, b: Serde<unknown>): boolean {
  if (a === b) return false;
  return SAMPLES.some((sample) => {
    const first = encode(a, sample);
    const second = encode(b, sample);
    if (first !== undefined && second !== undefined) return Buffer.compare(first, second) !== 0;
    return (first !== undefined && usesRegistry(b)) || (second !== undefined && usesRegistry(a));
  });
}

function encode(serde: Serde<unknown>, sample: unknown): Uint8Array | undefined {
  if (serde.prepareTopic !== undefined) return undefined;
  try {
    const bytes = bytesOf(serializeNow(serde, sample, CONTEXT));
    return serde.deserialize(bytes, CONTEXT, { header: () => undefined }) === sample ? bytes : undefined;
  } catch {
    return undefined;
  }
}
