export type { StorageOperation } from '../memory/memory-storage.ts';
export { FaultyStorage } from './faulty-storage.ts';
export { ManualWriter } from './manual-writer.ts';
