import type { ByteStore } from '../state/byte-store.ts';
import type { OutgoingRecord } from '../task/task-ports.ts';
import type { StorePlan } from '../topology/plan.ts';

/** A restored store that writes a changelog of its own. */
export interface LoggedStore {
  readonly plan: StorePlan;
  readonly bytes: ByteStore;
  readonly partition: number;
  /** The times in its changelog, if that has any. */
  readonly times: string | undefined;
  /** The `retention.ms` of its changelog, or Infinity. */
  readonly retentionMs: number;
  readonly send: (record: OutgoingRecord) => void;
}
