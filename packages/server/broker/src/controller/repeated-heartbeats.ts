/**
 * Keeps a broker's session alive while the controller in the same process cannot commit, for example because the
 * metadata disk hangs.
 *
 * The response to a heartbeat waits for the commit, and a broker has only one heartbeat in flight. Remote brokers retry
 * after their request timeout, but a call within the process has no timeout.
 */
import type { Clock } from '@skarab/base';
import { type AnyControllerCall, type ControllerApi, createControllerApi } from '@skarab/metadata';

/**
 * Wraps the controller, so that each heartbeat is repeated every `intervalMs` until the original heartbeat has received
 * its response.
 */
export function withRepeatedHeartbeats(own: ControllerApi, clock: Clock, intervalMs: number): ControllerApi {
  const processBrokerHeartbeat: ControllerApi['processBrokerHeartbeat'] = (context, request) => {
    const repeat = (): void => {
      timer = clock.after(intervalMs, repeat);
      // Errors of repeated heartbeats are ignored, because the original heartbeat reports them.
      own.processBrokerHeartbeat(context, request).catch(() => {});
    };
    let timer = clock.after(intervalMs, repeat);
    return own.processBrokerHeartbeat(context, request).finally(() => timer.cancel());
  };
  return { ...createControllerApi((name) => own[name] as AnyControllerCall), processBrokerHeartbeat };
}
