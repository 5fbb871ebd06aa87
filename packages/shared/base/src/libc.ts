/** Calls of the C library for which Node has no function. They go through `node:ffi`, on Linux only. */

/** The C types of a function's parameters and result, such as `i32` and `pointer`. */
type Signatures<Functions> = Record<keyof Functions, { arguments: string[]; return: string }>;

interface Libc<Functions> {
  readonly functions: Functions;
  /** Returns the address of `memory`, which is valid as long as `memory` is referenced. */
  readonly pointerTo: (memory: ArrayBuffer) => bigint;
}

/** Returns null if this platform or this version of Node cannot call the functions. */
export function loadLibc<Functions>(signatures: Signatures<Functions>): Libc<Functions> | null {
  if (process.platform !== 'linux') return null;
  try {
    const ffi = process.getBuiltinModule('node:ffi' as string) as ForeignFunctions<Functions> | undefined;
    if (ffi === undefined) return null;
    return { functions: ffi.dlopen('libc.so.6', signatures).functions, pointerTo: ffi.getRawPointer };
  } catch {
    return null;
  }
}

interface ForeignFunctions<Functions> {
  dlopen(path: string, signatures: Signatures<Functions>): { functions: Functions };
  getRawPointer(memory: ArrayBuffer): bigint;
}
