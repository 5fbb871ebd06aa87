export { Pki, parseSigner } from '../host/pki.ts';
export { MemoryApi } from './memory-api.ts';
