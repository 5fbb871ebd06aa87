/**
 * Computes this process's share of the host's memory. Nodes that are started together with `--nodes N` get equal
 * shares.
 */

/** The launcher that starts several nodes on one host sets this environment variable to the number of nodes. */
export const NODES_ON_HOST_VARIABLE = 'SKARAB_NODES_ON_HOST';

export const nodesOnHost = (): number => Math.max(1, Number(process.env[NODES_ON_HOST_VARIABLE]) || 1);

let availableBytes: number | undefined;

/** Returns the memory of the machine, or the limit of this process's cgroup if that is lower. */
function readAvailableBytes(): number {
  const total = process.getBuiltinModule('node:os').totalmem();
  // If the process has no memory limit, `constrainedMemory` returns 0 or a value larger than any machine's memory.
  return Math.min(process.constrainedMemory() || total, total);
}

/**
 * Returns the default size of a pool or cache in bytes: `maxBytes`, or `fraction` of this process's memory if that is
 * less.
 */
export function memoryShare(fraction: number, maxBytes: number): number {
  availableBytes ??= readAvailableBytes();
  return Math.min(maxBytes, Math.floor((availableBytes / nodesOnHost()) * fraction));
}
