/**
 * Routes the controller calls of a node: to the node's own controller while the node leads the quorum, and otherwise to
 * the active controller on another node.
 */
import { type AnyControllerCall, type ControllerApi, createControllerApi } from '@skarab/metadata';
import { ApiError, ErrorCode } from '@skarab/protocol';

interface ControllerRoutes {
  /** Returns this node's controller while it leads the quorum. */
  readonly own: () => ControllerApi | undefined;
  /**
   * The active controller on another node. Calls wait until a controller is active.
   *
   * @throws ApiError NOT_CONTROLLER if this node leads the quorum.
   */
  readonly remote: ControllerApi;
  /** Maximum number of attempts per request. */
  readonly maxAttempts: number;
}

/**
 * Returns a controller that routes each call to the local or the remote controller. If the quorum leader changes during
 * a call, the call is routed again.
 * Code path: create-topics, step 3 — uses the controller of this node if it is active, otherwise the remote one.
 *
 * @throws ApiError NOT_CONTROLLER if `maxAttempts` attempts have not reached the active controller.
 */
export function routedController({ own, remote, maxAttempts }: ControllerRoutes): ControllerApi {
  return createControllerApi((name) => async (...args) => {
    for (let attempt = 1; ; attempt++) {
      const call = (own() ?? remote)[name] as AnyControllerCall;
      try {
        return await call(...args);
      } catch (error) {
        const hasMoved = error instanceof ApiError && error.errorCode === ErrorCode.NOT_CONTROLLER;
        if (!hasMoved || attempt >= maxAttempts) throw error;
      }
    }
  });
}
