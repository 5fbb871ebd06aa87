/**
 * Frees the memory behind a typed array immediately, if the array covers its whole `ArrayBuffer`. Nothing may use that
 * buffer afterwards. Waiting for the garbage collector would let tens of megabytes accumulate.
 */
export function freeMemory({ buffer, length }: Uint8Array): void {
  if (length === buffer.byteLength && buffer instanceof ArrayBuffer) buffer.transfer(0);
}
