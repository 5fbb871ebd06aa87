import { Buffer } from 'node:buffer';
import { toByteKey } from '../formats/fields.ts';
import type { InputRecord } from '../task/task-ports.ts';
import type { StorePlan } from '../topology/store-plan.ts';
import type { ByteStore } from './byte-store.ts';
import { openStore } from './open-store.ts';
import { AHEAD_HEADER } from './state-store.ts';

/**
 * Returns a function that restores changelog records into a store. It copies the bytes that it keeps, and deletes
 * expired windows. It skips records without a key, which occur only when a source topic serves as the changelog.
 */
export function changelogApplier(plan: StorePlan, bytes: ByteStore): (record: InputRecord) => void {
  const store = openStore(plan, bytes);
  const keepsBytes = plan.layout.kind === 'plain' || plan.layout.kind === 'suppress';
  return ({ keyBytes, valueBytes, timestamp, headers }) => {
    if (keyBytes === null) return;
    store.restore(
      toByteKey(keyBytes),
      keepsBytes && valueBytes !== null ? Buffer.from(valueBytes) : valueBytes,
      timestamp,
      headers.at(-1)?.key === AHEAD_HEADER.key,
    );
  };
}
