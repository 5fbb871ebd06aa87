export { objectStoreContract, piecesOf } from './contract.ts';
export { DistantStore } from './distant-store.ts';
export { FaultyObjectStore } from './faulty-store.ts';
export { MemoryObjectStore } from './memory-store.ts';
