export { Chunks } from './chunks.ts';
export { RowBlocks } from './row-blocks.ts';
