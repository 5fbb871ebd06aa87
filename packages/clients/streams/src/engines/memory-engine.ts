/**
 * A storage engine that keeps all state in memory, without a size limit. The simulator reuses one engine across
 * restarts of a process, so that it acts as the process's disk.
 */
import { getOrInsert, type Random, randomUuid } from '@skarab/base';
import type { Changes, Table, TableRow } from '../core/runtime/cached-store.ts';
import { SortedKeys } from '../core/runtime/sorted-keys.ts';
import type { ByteKey } from '../core/state/byte-store.ts';
import type { Database, Engine, ProcessIdentity } from './engine.ts';

export function newIdentity(random: Random): ProcessIdentity {
  const newId = (): string => randomUuid((length) => random.bytes(length));
  return { processId: newId(), memberId: newId() };
}

class MemoryTable implements Table {
  checkpoint = '';
  readonly #values = new Map<ByteKey, string>();
  readonly #keys = new SortedKeys();

  get(key: ByteKey): string | undefined {
    return this.#values.get(key);
  }

  range(from: ByteKey, to: ByteKey, reverse: boolean, limit: number): TableRow[] {
    return this.#keys.range(from, to, reverse, limit).map((key) => [key, this.#values.get(key)!]);
  }

  apply(changes: Changes): void {
    for (const [key, value] of changes)
      if (value !== null) {
        if (!this.#values.has(key)) this.#keys.add(key);
        this.#values.set(key, value);
      } else if (this.#values.delete(key)) this.#keys.delete(key);
  }
}

export class MemoryEngine implements Engine {
  readonly identity: ProcessIdentity;
  readonly #databases = new Map<string, Map<string, MemoryTable>>();

  constructor(random: Random) {
    this.identity = newIdentity(random);
  }

  async open(name: string, names: readonly string[]): Promise<Database> {
    const before = getOrInsert(this.#databases, name, () => new Map<string, MemoryTable>());
    const tables = new Map(names.map((table) => [table, before.get(table) ?? new MemoryTable()]));
    this.#databases.set(name, tables);
    return {
      checkpoints: new Map([...tables].map(([table, { checkpoint }]) => [table, checkpoint])),
      table: (table) => tables.get(table)!,
      write: async (writes) => {
        for (const { table, changes, checkpoint } of writes) {
          tables.get(table)!.apply(changes);
          tables.get(table)!.checkpoint = checkpoint;
        }
      },
      close: () => {},
    };
  }

  async remove(name: string): Promise<void> {
    this.#databases.delete(name);
  }

  async list(): Promise<string[]> {
    return [...this.#databases.keys()];
  }

  async close(): Promise<void> {}
}
