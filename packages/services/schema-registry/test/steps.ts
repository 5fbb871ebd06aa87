/** Requests with the responses that they must get. */
import assert from 'node:assert/strict';
import type { MemoryRegistry } from './memory-registry.ts';

export type Step = readonly [
  request: string,
  ...rest: readonly [response: unknown] | readonly [body: object, response: unknown],
];

/** Sends the requests in order and checks the responses. An expected RegExp must match the text of the error. */
export function run(registry: MemoryRegistry, steps: readonly Step[]): void {
  for (const [request, ...rest] of steps) {
    const expected = rest.at(-1);
    const whole = registry.call(request, rest.length > 1 ? (rest[0] as object) : undefined);
    // Registrations also return the version and GUID.
    const isRegistered =
      /^POST (\/contexts\/[^/]+)?\/subjects\/[^/]+\/versions/.test(request) && typeof whole === 'object';
    const response = isRegistered ? { id: (whole as { id: number }).id } : whole;
    if (expected instanceof RegExp) assert.match(String(response), expected, request);
    else assert.deepEqual(response, expected, request);
  }
}
