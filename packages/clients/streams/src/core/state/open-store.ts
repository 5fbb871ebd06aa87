import type { StorePlan } from '../topology/store-plan.ts';
import type { ByteStore } from './byte-store.ts';
import { KeyValueStore } from './key-value-store.ts';
import { type ChangelogWriter, StateStore } from './state-store.ts';
import { SuppressStore } from './suppress-store.ts';
import { VersionedStore } from './versioned-store.ts';
import { WindowStore } from './window-store.ts';

const CLASSES = {
  'key-value': KeyValueStore,
  versioned: VersionedStore,
  window: WindowStore,
  session: WindowStore,
  plain: StateStore,
  suppress: SuppressStore,
};

export function openStore(plan: StorePlan, bytes: ByteStore, send?: ChangelogWriter): StateStore {
  return new CLASSES[plan.layout.kind](plan, bytes, send);
}
