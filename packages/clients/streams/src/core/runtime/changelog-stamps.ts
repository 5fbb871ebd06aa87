/**
 * Ties committed offsets to the changelogs that hold the effects of the records before them.
 *
 * Suppose that a count is 500 at input offset 900, and its changelog is deleted while the application is stopped. The
 * new changelog looks like that of a store that has just been added, so the count would go on from 0 at offset 900. So
 * each task commits a *stamp* with its offsets: a hash of the names of its inputs and of the changelogs that they feed,
 * and a hash of those changelogs' topic IDs. A reset erases the stamp together with all other metadata.
 */
import { Buffer } from 'node:buffer';
import type { Uuid } from '@skarab/base';
import { findTime, type NamedTime, readCommitMetadata } from '../formats/commit-metadata.ts';
import { murmur3 } from '../formats/murmur3.ts';
import { findChangelogInputs } from '../topology/changelog-inputs.ts';
import { inputsOf, type Plan } from '../topology/plan.ts';

const NAME = '#changelogs';
/** Both hashes together must be a safe integer. */
const HASH_RANGE = 2 ** 26;

const hashOf = (words: readonly string[]): number =>
  Buffer.from(murmur3(Buffer.from(words.toSorted().join()))).readUint32BE() % HASH_RANGE;

export class ChangelogStamps {
  readonly #stamps = new Map<number, { readonly stamp: number; readonly changelogs: readonly string[] }>();

  /** `topicIds` has the ID of each changelog. */
  constructor(plan: Plan, topicIds: ReadonlyMap<string, Uuid>) {
    const all = [...findChangelogInputs(plan)];
    for (const subtopology of plan.subtopologies) {
      const inputs = inputsOf(subtopology);
      const changelogs = all.filter(([, topics]) => topics.some((one) => inputs.includes(one))).map(([name]) => name);
      const stamp =
        hashOf([...inputs, ...changelogs]) * HASH_RANGE + hashOf(changelogs.map((one) => topicIds.get(one)!));
      if (changelogs.length > 0) this.#stamps.set(subtopology.id, { stamp, changelogs });
    }
  }

  /** The changelogs that a subtopology writes, or that it feeds through repartition topics. */
  changelogsOf(subtopology: number): readonly string[] {
    return this.#stamps.get(subtopology)?.changelogs ?? [];
  }

  /** The entries that the tasks of a subtopology add to their commit metadata. */
  entriesOf(subtopology: number): NamedTime[] {
    const own = this.#stamps.get(subtopology);
    return own === undefined ? [] : [[NAME, own.stamp]];
  }

  /** `unknown` means that the offset comes from a tool, from Java's library, or from another topology. */
  compare(subtopology: number, metadata: string): 'same' | 'replaced' | 'unknown' {
    const own = this.#stamps.get(subtopology)?.stamp;
    const found = findTime(new Map(readCommitMetadata(metadata).times), NAME);
    if (own === undefined || found === undefined) return 'unknown';
    if (own === found) return 'same';
    return Math.floor(own / HASH_RANGE) === Math.floor(found / HASH_RANGE) ? 'replaced' : 'unknown';
  }
}
