/** Frees a view's buffer immediately if the view covers all of it. Nothing may use the buffer afterwards. Waiting for the garbage collector would let tens of megabytes accumulate. */
export function freeMemory({ buffer, length }: Uint8Array): void {
  if (length === buffer.byteLength && buffer instanceof ArrayBuffer) buffer.transfer(0);
}
