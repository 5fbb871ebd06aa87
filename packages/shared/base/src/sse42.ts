/**
 * Detects x64 processors without SSE 4.2, such as QEMU's default model. Native code that needs it would end the process
 * with SIGILL.
 */
import { Buffer } from 'node:buffer';

/** WebAssembly is undefined if Node runs with `--jitless`. */
declare const WebAssembly: { validate(bytes: Uint8Array): boolean } | undefined;

/**
 * A WebAssembly module, in hex, that declares only the type `(func (result v128))`. V8 rejects it on a CPU without
 * vector instructions.
 */
const VECTOR_MODULE = '0061736d010000000105016000017b';
/** How much of /proc/cpuinfo is read, which covers the first CPU. The whole file is slow to read on a large machine. */
const CPU_INFO_BYTES = 4096;

/**
 * Returns whether the CPU lacks SSE 4.2. The result is exact only on Linux, which lists a CPU's instruction sets. On
 * other platforms, it is wrongly false for CPUs that have older vector instructions but no SSE 4.2, such as the Core 2.
 */
export function lacksSse42(): boolean {
  if (process.arch !== 'x64') return false;
  if (typeof WebAssembly !== 'undefined' && !WebAssembly.validate(Buffer.from(VECTOR_MODULE, 'hex'))) return true;
  return /^flags\b(?!.* sse4_2\b)/m.test(cpuInfo());
}

function cpuInfo(): string {
  let descriptor: number | undefined;
  const { closeSync, openSync, readSync } = process.getBuiltinModule('node:fs');
  try {
    descriptor = openSync('/proc/cpuinfo', 'r');
    const bytes = Buffer.alloc(CPU_INFO_BYTES);
    return bytes.toString('latin1', 0, readSync(descriptor, bytes));
  } catch {
    return '';
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
