/**
 * Tracks the changes to a directory that are not applied yet, and computes their effect on a path.
 *
 * `lookUp` traces a path through the changes, from the newest to the oldest. It stops at the change that created or
 * removed the path. If there is no such change, it arrives at the path that the file still has on the disk.
 *
 * Changes are grouped by the top-level entry that they affect, such as one partition's directory, so a lookup scans
 * only one group.
 */
import { getOrInsert } from '@skarab/base';
import { baseName, isWithin, parentOf, topEntryOf } from '../paths.ts';
import type { Change, Patch } from './change.ts';

/** A change with its sequence number in the directory's queue. The numbers start at 1. */
export interface Numbered<C extends Change = Change> {
  readonly number: number;
  readonly change: C;
}

/** What a path will be once all pending changes are applied. */
export interface LookUp {
  /**
   * Where the content comes from. `onDisk` means whatever is at one of `sources` on the disk. If nothing is there, the
   * file exists only if it has patches.
   */
  readonly origin: 'onDisk' | 'newFile' | 'newDirectory' | 'absent';
  /** The file's path on the disk. While it is being renamed, there are two paths, to be tried in order. */
  readonly sources: readonly string[];
  /** The patches of a file, oldest first. */
  readonly patches: Numbered<Patch>[];
  /** The names in a directory that pending changes may create or remove. */
  readonly changedNames: ReadonlySet<string>;
}

export class PendingChanges {
  readonly #root: string;
  readonly #byEntry = new Map<string, Numbered[]>();

  constructor(root: string) {
    this.#root = root;
  }

  add(numbered: Numbered): void {
    for (const entry of this.#entriesOf(numbered.change)) getOrInsert(this.#byEntry, entry, () => []).push(numbered);
  }

  /** Removes changes that have been applied. They must be the oldest ones, in order. */
  remove(applied: readonly Numbered[]): void {
    const lastNumber = applied.at(-1)?.number ?? 0;
    for (const entry of new Set(applied.flatMap(({ change }) => this.#entriesOf(change)))) {
      const rest = this.#byEntry.get(entry)!.filter(({ number }) => number > lastNumber);
      if (rest.length === 0) this.#byEntry.delete(entry);
      else this.#byEntry.set(entry, rest);
    }
  }

  /** Returns the number of the last pending change in the top-level entry of a path, or undefined if there is none. */
  lastNumberAt(path: string): number | undefined {
    return this.#changesOf(path).at(-1)?.number;
  }

  /**
   * Returns the state that the path `wanted` will have once all pending changes are applied.
   *
   * The writer may already have applied the pending changes up to number `startedNumber`. At most one of those changes
   * may be a rename.
   */
  lookUp(wanted: string, startedNumber: number): LookUp {
    const patches: Numbered<Patch>[] = [];
    const changedNames = new Set(wanted === this.#root ? this.#byEntry.keys() : []);
    let sources = [wanted];
    const found = (origin: LookUp['origin']): LookUp => ({ origin, sources, patches: patches.reverse(), changedNames });
    // A patch creates its file if that is missing.
    const removed = (): LookUp => found(patches.length === 0 ? 'absent' : 'newFile');
    let path = wanted;
    let changes = this.#changesOf(path);

    for (let index = changes.length - 1; index >= 0; index--) {
      const { number, change } = changes[index]!;
      if (parentOf(change.path) === path) changedNames.add(baseName(change.path));

      if (change.kind === 'rename') {
        if (parentOf(change.target) === path) changedNames.add(baseName(change.target));
        if (isWithin(path, change.path)) return removed();
        if (!isWithin(path, change.target)) continue;
        const earlier = change.path + path.slice(change.target.length);
        sources = number <= startedNumber ? [earlier, path] : [earlier];
        path = earlier;
        changes = this.#changesOf(path);
        index = changes.findIndex((other) => other.number === number);
      } else if (change.kind === 'createDirectory' && isWithin(path, change.path)) {
        return path === change.path ? found('newDirectory') : removed();
      } else if (change.path === path) {
        if (change.kind === 'delete') return removed();
        if (change.kind === 'replace') patches.push({ number, change: { ...change, kind: 'write', position: 0 } });
        if (change.kind === 'replace' || change.kind === 'createFile') return found('newFile');
        if (isPatch(change)) patches.push({ number, change });
      }
    }

    return found('onDisk');
  }

  #changesOf(path: string): readonly Numbered[] {
    return this.#byEntry.get(topEntryOf(path, this.#root)) ?? [];
  }

  #entriesOf(change: Change): string[] {
    const entry = topEntryOf(change.path, this.#root);
    const other = change.kind === 'rename' ? topEntryOf(change.target, this.#root) : entry;
    return other === entry ? [entry] : [entry, other];
  }
}

function isPatch(change: Change): change is Patch {
  return change.kind === 'write' || change.kind === 'truncate' || change.kind === 'setModified';
}
