export { objectStoreContract } from './contract.ts';
export { MemoryObjectStore } from './memory-store.ts';
