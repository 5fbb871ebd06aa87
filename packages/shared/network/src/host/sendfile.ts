/**
 * The optional fast path for file bytes: `sendfile(2)` from a segment to a plain TCP socket, without a copy through
 * this process. Linux only.
 *
 * libc is called through `node:ffi`, which is experimental and missing on some platforms. Without it, `sendFileRegion`
 * returns `unable`, and the caller reads and writes the next piece itself. It also returns `unable` for bytes outside
 * the page cache, because the event loop must not wait for a disk.
 * `sendfile` bypasses the socket's stream, so it is used only while nothing is queued in that stream.
 */
import type { Socket } from 'node:net';
import { type ByteSource, loadLibc, readCached } from '@skarab/base';
import type { SendFileResult } from '../transport.ts';

/** The maximum number of bytes per call, which blocks the event loop while the kernel copies them. */
const MAX_CALL_BYTES = 256 * 1024;
/** The distance between the bytes that are looked up in the page cache, unless they were written recently. */
const PROBE_BYTES = 32 * 1024;
const probed = new Uint8Array(1);

type SendFile = (out: number, input: number, offset: bigint, count: bigint) => bigint;

interface Kernel {
  readonly sendfile: SendFile;
  readonly offset: BigInt64Array;
  readonly offsetPointer: bigint;
}

let kernel: Kernel | null | undefined;

/** Sends the bytes of `source` that start at `offset`, as many as the kernel accepts. */
export function sendFileRegion(socket: Socket, source: ByteSource, offset: number): SendFileResult {
  const region = source.fileRegion?.();
  if (region === undefined) return 'unable';
  if (kernel === undefined) kernel = loadKernel();
  const descriptor = (socket as unknown as { _handle?: { fd?: number } })._handle?.fd;
  if (kernel === null || descriptor === undefined || descriptor < 0) return 'unable';
  if (socket.writableLength > 0) return 'queued';
  const position = region.position + offset;
  const count = Math.min(MAX_CALL_BYTES, source.byteLength - offset);
  if (!isCached(region.fd, position, count, source.isRecent === true)) return 'unable';
  kernel.offset[0] = BigInt(position);
  const sent = Number(kernel.sendfile(descriptor, region.fd, kernel.offsetPointer, BigInt(count)));
  return sent > 0 ? sent : 'full';
}

/** Returns whether the `sendfile` fast path is available on this platform and enabled. */
export function canSendFile(): boolean {
  if (kernel === undefined) kernel = loadKernel();
  return kernel !== null;
}

/**
 * Returns whether a range of a file is in the page cache, judging by some of its bytes. They are checked in order,
 * because a miss makes the kernel read ahead from there.
 */
function isCached(fd: number, position: number, count: number, isRecent: boolean): boolean {
  for (let offset = 0; ; offset += isRecent ? count : PROBE_BYTES) {
    const read = readCached(fd, probed, position + Math.min(offset, count - 1));
    if (read !== 1) return read === 'unknown' && isRecent;
    if (offset >= count - 1) return true;
  }
}

function loadKernel(): Kernel | null {
  if (process.env['SKARAB_SENDFILE'] === 'off') return null;
  const libc = loadLibc<Pick<Kernel, 'sendfile'>>({
    sendfile: { arguments: ['i32', 'i32', 'pointer', 'u64'], return: 'i64' },
  });
  if (libc === null) return null;
  const offset = new BigInt64Array(1);
  return { ...libc.functions, offset, offsetPointer: libc.pointerTo(offset.buffer) };
}
