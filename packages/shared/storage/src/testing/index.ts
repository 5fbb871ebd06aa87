export type { StorageOperation } from '../memory/memory-storage.ts';
export { type Fault, FaultyStorage } from './faulty-storage.ts';
export { ManualWriter } from './manual-writer.ts';
export { type StorageUnderTest, storageContract } from './storage-contract.ts';
