/** Calls C library functions that Node does not expose. It uses `node:ffi`, and works only on Linux. */
import { messageOf } from './errors.ts';
import { reportSlowPath } from './slow-paths.ts';

/** The C types of a function's parameters and result, such as `i32` and `pointer`. */
type Signatures<Functions> = Record<keyof Functions, { arguments: string[]; return: string }>;

interface Libc<Functions> {
  readonly functions: Functions;
  /** Returns the address of `memory`, which is valid as long as `memory` is referenced. */
  readonly pointerTo: (memory: ArrayBuffer) => bigint;
}

/** Returns null if this platform or this version of Node cannot call the functions. */
export function loadLibc<Functions>(signatures: Signatures<Functions>): Libc<Functions> | null {
  if (process.platform !== 'linux') return missing('info', 'this is not Linux');
  try {
    const ffi = process.getBuiltinModule('node:ffi' as string) as ForeignFunctions<Functions> | undefined;
    if (ffi === undefined) return missing('info', `Node.js ${process.versions.node} has no node:ffi`);
    return { functions: ffi.dlopen('libc.so.6', signatures).functions, pointerTo: ffi.getRawPointer };
  } catch (error) {
    return missing('warn', messageOf(error));
  }
}

function missing(level: 'info' | 'warn', reason: string): null {
  const message =
    'cannot call the C library, so records are sent without sendfile, lookups of old records block the event loop, sockets keep their default buffers, and JVM Kafka does not see the locks of directories';
  reportSlowPath({ level, message, reason });
  return null;
}

interface ForeignFunctions<Functions> {
  dlopen(path: string, signatures: Signatures<Functions>): { functions: Functions };
  getRawPointer(memory: ArrayBuffer): bigint;
}
