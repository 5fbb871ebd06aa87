export type { StorageOperation } from '../memory/memory-storage.ts';
export { ColdStorage } from './cold-storage.ts';
export { FaultyStorage } from './faulty-storage.ts';
export { ManualWriter } from './manual-writer.ts';
