/**
 * Wraps the controller so that a client can read its own changes from this broker.
 *
 * 1. The controller commits the client's change.
 * 2. This broker asks which metadata offset is committed.
 * 3. This broker waits until it has published the metadata up to that offset, and then responds to the client.
 *
 * The wait has a time limit, so a broker that lags far behind responds anyway. JVM Kafka does not wait at all, so a
 * busy JVM broker may not know a topic that was just created.
 */
import { type Clock, type Logger, withDeadline } from '@skarab/base';
import {
  type AnyControllerCall,
  type ControllerApi,
  type ControllerMethod,
  controllerMethods,
  createControllerApi,
} from '@skarab/metadata';

export interface VisibleChangesDependencies {
  /** Returns the active controller's high watermark. */
  readonly committedOffset: () => Promise<number>;
  /** Resolves once clients of this broker see the metadata up to an offset. */
  readonly whenPublished: (offset: number) => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * How long a response waits at most for the broker to publish a change. A healthy broker creates thousands of
 * partitions in less time. A longer wait could exceed the request timeouts of clients.
 */
const MAX_WAIT_MS = 10_000;

/**
 * Wraps the controller so that a client's change resolves only after this broker has published it.
 * Code path: create-topics, step 2 — delays the response until this broker has applied the change, so that the client
 * finds its topics.
 */
export function withVisibleChanges(controller: ControllerApi, deps: VisibleChangesDependencies): ControllerApi {
  return createControllerApi((name) => {
    const call = controller[name] as AnyControllerCall;
    const { changesMetadata }: ControllerMethod = controllerMethods[name];
    if (changesMetadata !== true) return call;
    return async (...args) => {
      const response = await call(...args);
      await whenVisible(deps);
      return response;
    };
  });
}

/**
 * Resolves once this broker has published all metadata that is committed now. If the broker lags behind, resolves after
 * `MAX_WAIT_MS` anyway.
 */
export async function whenVisible(deps: VisibleChangesDependencies): Promise<void> {
  const reached = deps.committedOffset().then((offset) => deps.whenPublished(offset - 1));
  try {
    await withDeadline(deps.clock, MAX_WAIT_MS, reached, () => {});
  } catch (error) {
    // The error is only logged, because the change is committed and the client must get its response.
    deps.logger.debug({ error: String(error) }, 'cannot determine the committed metadata offset');
  }
}
