/**
 * Finds out whether anything listens at an address.
 *
 * When a process has ended, its machine refuses connections. Only a refused connection proves that the process is gone:
 * a timeout may mean a hanging host or a broken network, a reset may come from a proxy, and a name may be missing from
 * DNS for a moment.
 */
import { type Clock, withDeadline } from '@skarab/base';
import type { Address, Dialer } from '../ports.ts';

export type ProbeResult = 'present' | 'absent' | 'unknown';

/** Opens a connection and closes it immediately. Resolves within `timeoutMs`. */
export function probeAddress(address: Address, dialer: Dialer, clock: Clock, timeoutMs: number): Promise<ProbeResult> {
  const { promise, resolve } = Promise.withResolvers<ProbeResult>();
  const socket = dialer.dial(address, {
    onOpen: () => resolve('present'),
    onBytes: () => {},
    onClosed: (_reason, isRefused) => resolve(isRefused === true ? 'absent' : 'unknown'),
  });
  return withDeadline(clock, timeoutMs, promise, (): ProbeResult => 'unknown').finally(() => socket.close());
}
