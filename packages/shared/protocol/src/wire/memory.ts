/**
 * Caches the views of an `ArrayBuffer` that readers need, so that they are not created for each message.
 *
 * Frames that arrive together share a receive buffer, and creating a `DataView` takes longer than reading ten fields.
 * The views of the last buffer are cached, unless it is so large that keeping it in memory would matter.
 */
import { Buffer } from 'node:buffer';

/** The views of a whole `ArrayBuffer`. */
export interface Memory {
  readonly bytes: Buffer;
  readonly view: DataView;
}

const MAX_CACHED_SIZE = 1024 * 1024;

let cached: Memory = viewsOf(new ArrayBuffer(0));

export function memoryOf(buffer: ArrayBufferLike): Memory {
  if (cached.view.buffer === buffer) return cached;
  const memory = viewsOf(buffer);
  if (buffer.byteLength <= MAX_CACHED_SIZE) cached = memory;
  return memory;
}

function viewsOf(buffer: ArrayBufferLike): Memory {
  return { bytes: Buffer.from(buffer), view: new DataView(buffer) };
}
