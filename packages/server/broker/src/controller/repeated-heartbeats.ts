/**
 * Keeps the session of a broker alive while the controller of its own node cannot commit, as when the disk of the metadata hangs.
 *
 * The response to a heartbeat waits for the commit, and a broker has one heartbeat in flight. Other brokers retry after the timeout of their connection,
 * but a call within the process has none.
 */
import type { Clock } from '@skarab/base';
import { type AnyControllerCall, type ControllerApi, createControllerApi } from '@skarab/metadata';

/** Returns a controller that repeats a heartbeat every `intervalMs` until the first one has its response. */
export function withRepeatedHeartbeats(own: ControllerApi, clock: Clock, intervalMs: number): ControllerApi {
  const processBrokerHeartbeat: ControllerApi['processBrokerHeartbeat'] = (context, request) => {
    const repeat = (): void => {
      timer = clock.after(intervalMs, repeat);
      // The first heartbeat reports the errors.
      own.processBrokerHeartbeat(context, request).catch(() => {});
    };
    let timer = clock.after(intervalMs, repeat);
    return own.processBrokerHeartbeat(context, request).finally(() => timer.cancel());
  };
  return { ...createControllerApi((name) => own[name] as AnyControllerCall), processBrokerHeartbeat };
}
