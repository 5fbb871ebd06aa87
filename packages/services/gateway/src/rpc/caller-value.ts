import { type ContextValues, createContextKey } from '@connectrpc/connect';
import { ANONYMOUS_CALLER, type Caller } from '@skarab/http';

const CALLER = createContextKey<Caller>(ANONYMOUS_CALLER);

export function setCaller(values: ContextValues, caller: Caller): ContextValues {
  return values.set(CALLER, caller);
}

/** Returns the authenticated caller of an RPC. */
export function callerIn(values: ContextValues): Caller {
  return values.get(CALLER);
}
