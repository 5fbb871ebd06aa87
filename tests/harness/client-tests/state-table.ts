/** Checks a table of every method of a handle in every state, as docs/client/states.md describes them. */
import assert from 'node:assert/strict';

const REFUSALS = ['StateError', 'KafkaJSError', 'KafkaJSNonRetriableError'];
/** The calls that may wait for a handler. */
const WAITING = ['close', 'connect', 'disconnect', 'run', 'stop'];

/**
 * For each call, the function that makes it and its outcome in each state: `ok`, or `no` if it is rejected with an
 * explanatory error.
 */
export type Calls<Handle> = Record<string, readonly [call: (handle: Handle) => unknown, outcomes: string]>;

interface Prepared<Handle> {
  readonly handle: Handle;
  /** Unblocks a consumer that is waiting for its handler. */
  readonly release?: (() => void) | undefined;
  readonly end: () => Promise<unknown>;
}

/** Makes each call on a handle of its own in each state. */
export async function checkStates<Handle>(
  states: string[],
  prepare: (state: string) => Promise<Prepared<Handle>>,
  calls: Calls<Handle>,
): Promise<void> {
  const actual: Record<string, string> = {};
  for (const [name, [call]] of Object.entries(calls)) {
    const outcomes = states.map(async (state) => {
      const { handle, release, end } = await prepare(state);
      const outcome = (async () => call(handle))().then(
        () => 'ok',
        (error: Error) => (REFUSALS.includes(error.name) ? 'no' : ((error as { code?: string }).code ?? String(error))),
      );
      if (!WAITING.includes(name)) await outcome;
      release?.();
      await end();
      return outcome;
    });
    actual[name] = (await Promise.all(outcomes)).join(' ');
  }
  assert.deepEqual(actual, Object.fromEntries(Object.entries(calls).map(([name, [, outcomes]]) => [name, outcomes])));
}
