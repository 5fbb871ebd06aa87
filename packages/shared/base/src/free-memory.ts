/**
 * Frees the buffer of a view immediately if the view covers the whole buffer. Nothing may use the buffer afterwards.
 * Waiting for the garbage collector would let tens of megabytes accumulate.
 */
export function freeMemory({ buffer, length }: Uint8Array): void {
  if (length === buffer.byteLength && buffer instanceof ArrayBuffer) buffer.transfer(0);
}
