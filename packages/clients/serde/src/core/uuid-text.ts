import type { Buffer } from 'node:buffer';

/** Writes 16 bytes as `01234567-89ab-cdef-0123-456789abcdef`. */
export function uuidText(bytes: Buffer): string {
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}
