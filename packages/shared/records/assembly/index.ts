/** The exports of the WebAssembly module that `npm run generate` compiles for src/codec/block-codec.ts. */
export { encodeLz4, encodeSnappy } from './encode';
export { decodeLz4 } from './lz4';
export { decodeSnappy } from './snappy';
