/**
 * The optional fast path for file bytes: `sendfile(2)` from a segment to a plain TCP socket, without a copy through
 * this process. Linux only.
 *
 * libc is called through `node:ffi`, which is experimental and missing on some platforms. Without it, `sendFileRegion`
 * returns `unable`, and the caller reads and writes the next piece itself. It also returns `unable` for bytes outside
 * the page cache, because the event loop must not wait for a disk. `preadv2(2)` with RWF_NOWAIT detects such bytes.
 * `sendfile` bypasses the socket's stream, so it is used only while nothing is queued in that stream.
 */
import type { Socket } from 'node:net';
import { type ByteSource, loadLibc } from '@skarab/base';
import type { SendFileResult } from '../transport.ts';

/** The maximum number of bytes per call, which blocks the event loop while the kernel copies them. */
const MAX_CALL_BYTES = 256 * 1024;
const RWF_NOWAIT = 8;

type SendFile = (out: number, input: number, offset: bigint, count: bigint) => bigint;
type YieldCpu = () => number;
type ReadVector = (fd: number, vector: bigint, count: number, offset: bigint, flags: number) => bigint;

interface Kernel {
  readonly sendfile: SendFile;
  readonly preadv2: ReadVector;
  readonly sched_yield: YieldCpu;
  readonly offset: BigInt64Array;
  readonly offsetPointer: bigint;
  /** A `struct iovec` that points to one byte. */
  readonly vector: BigInt64Array;
  readonly vectorPointer: bigint;
  readonly byte: Uint8Array;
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
  if (source.isRecent !== true && !isCached(kernel, region.fd, position, count)) return 'unable';
  kernel.offset[0] = BigInt(position);
  const sent = Number(kernel.sendfile(descriptor, region.fd, kernel.offsetPointer, BigInt(count)));
  return sent > 0 ? sent : 'full';
}

/** Returns whether the `sendfile` fast path is available on this platform and enabled. */
export function canSendFile(): boolean {
  if (kernel === undefined) kernel = loadKernel();
  return kernel !== null;
}

/** Yields the CPU to other threads of the machine, so that low-volume clients are delayed less on busy cores. */
export function yieldCpu(): void {
  kernel?.sched_yield();
}

/**
 * Returns whether a range of a file is in the page cache. It checks the last byte only: pages are read ahead in order,
 * so the earlier pages are almost always cached too.
 */
function isCached({ preadv2, vectorPointer }: Kernel, fd: number, position: number, count: number): boolean {
  return preadv2(fd, vectorPointer, 1, BigInt(position + count - 1), RWF_NOWAIT) === 1n;
}

function loadKernel(): Kernel | null {
  if (process.env['SKARAB_SENDFILE'] === 'off') return null;
  const libc = loadLibc<Pick<Kernel, 'sendfile' | 'preadv2' | 'sched_yield'>>({
    sendfile: { arguments: ['i32', 'i32', 'pointer', 'u64'], return: 'i64' },
    preadv2: { arguments: ['i32', 'pointer', 'i32', 'i64', 'i32'], return: 'i64' },
    sched_yield: { arguments: [], return: 'i32' },
  });
  if (libc === null) return null;

  const { functions, pointerTo } = libc;
  const offset = new BigInt64Array(1);
  const byte = new Uint8Array(8);
  const vector = new BigInt64Array([pointerTo(byte.buffer), 1n]);

  return {
    ...functions,
    offset,
    offsetPointer: pointerTo(offset.buffer),
    vector,
    vectorPointer: pointerTo(vector.buffer),
    byte,
  };
}
