/**
 * Reads from the page cache without waiting for a disk, with RWF_NOWAIT of `preadv2(2)`. That needs Linux, `node:ffi`,
 * and a file system such as ext4, XFS or Btrfs.
 */
import { loadLibc } from './libc.ts';

type ReadVector = (fd: number, vector: bigint, count: number, offset: bigint, flags: number) => bigint;
type Read = (fd: number, target: Uint8Array, position: number) => number;

const RWF_NOWAIT = 8;
const BEYOND_ANY_FILE = 2 ** 42;

let read: Read | null | undefined;

/**
 * Reads as many bytes as the page cache has at `position`, and returns their number, which is 0 at the end of the file.
 * Returns 'cold' if it has none, and 'unknown' if the operating system cannot tell.
 */
export function readCached(fd: number, target: Uint8Array, position: number): number | 'cold' | 'unknown' {
  if (read === undefined) read = loadRead();
  if (read === null) return 'unknown';
  const count = read(fd, target, position);
  if (count >= 0) return count;
  // errno is not available. A read beyond the end fails only if the file system rejects the flag.
  return read(fd, target, BEYOND_ANY_FILE) === 0 ? 'cold' : 'unknown';
}

function loadRead(): Read | null {
  const libc = loadLibc<{ preadv2: ReadVector }>({
    preadv2: { arguments: ['i32', 'pointer', 'i32', 'i64', 'i32'], return: 'i64' },
  });
  if (libc === null) return null;

  const { functions, pointerTo } = libc;
  const vector = new BigUint64Array(2);
  const vectorPointer = pointerTo(vector.buffer);
  return (fd, target, position) => {
    vector[0] = pointerTo(target.buffer as ArrayBuffer) + BigInt(target.byteOffset);
    vector[1] = BigInt(target.length);
    return Number(functions.preadv2(fd, vectorPointer, 1, BigInt(position), RWF_NOWAIT));
  };
}
