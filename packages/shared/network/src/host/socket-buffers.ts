/**
 * Sets the sizes of the kernel's buffers for a socket. Node has no call for this, so libc is called through `node:ffi`,
 * on Linux only.
 */
import { loadLibc } from '@skarab/base';

/**
 * The sizes of a socket's kernel buffers. If a size is omitted, the kernel adapts that buffer to the connection. The
 * kernel allows at most `net.core.wmem_max` and `net.core.rmem_max`.
 */
export interface SocketBuffers {
  readonly sendBytes?: number | undefined;
  readonly receiveBytes?: number | undefined;
}

type SetOption = (descriptor: number, level: number, option: number, value: Int32Array, length: number) => number;

const SOL_SOCKET = 1;
const SO_SNDBUF = 7;
const SO_RCVBUF = 8;

let setOption: SetOption | null | undefined;

/** Returns false if this platform cannot set sizes. */
export function canSetSocketBuffers(): boolean {
  const setsockopt = { arguments: ['i32', 'i32', 'i32', 'pointer', 'u32'], return: 'i32' };
  setOption ??= loadLibc<{ setsockopt: SetOption }>({ setsockopt })?.functions.setsockopt ?? null;
  return setOption !== null;
}

/**
 * Sets the buffer sizes of a socket, or does nothing if this platform cannot set them. Accepted sockets inherit the
 * sizes of their listening socket.
 */
export function setSocketBuffers(descriptor: number | undefined, { sendBytes, receiveBytes }: SocketBuffers): void {
  const set = (option: number, bytes: number | undefined): void => {
    if (descriptor !== undefined && bytes !== undefined && canSetSocketBuffers())
      setOption?.(descriptor, SOL_SOCKET, option, Int32Array.of(bytes), Int32Array.BYTES_PER_ELEMENT);
  };
  set(SO_SNDBUF, sendBytes);
  set(SO_RCVBUF, receiveBytes);
}
