/** Reads a part of a file in a network thread, using a file descriptor that the main thread has opened. */
import { read, readSync } from 'node:fs';
import { promisify } from 'node:util';
import { type ByteSource, readCached } from '@skarab/base';
import type { FilePart } from './messages.ts';

const readAsync = promisify(read);

/**
 * Returns a source for a part of a file. Bytes that may not be in the page cache are read asynchronously, so that a
 * slow disk does not block the thread's other connections.
 */
export function filePartSource({ fd, position, byteLength, isRecent }: FilePart, release: () => void): ByteSource {
  return {
    byteLength,
    readInto(offset, target) {
      const length = Math.min(target.length, byteLength - offset);
      const cached = readCached(fd, target.subarray(0, length), position + offset);
      if (cached === length) return length;
      if (cached === 'unknown' && isRecent) return checked(readSync(fd, target, 0, length, position + offset), length);
      return readAsync(fd, target, 0, length, position + offset).then(({ bytesRead }) => checked(bytesRead, length));
    },
    release,
  };
}

function checked(length: number, wanted: number): number {
  if (length < wanted) throw new Error('the file was truncated while it was being read');
  return length;
}
