/**
 * Reduces a sequence of requests that reproduces a finding: first the number of requests, then their fields.
 */
import type { FuzzRequest } from './fuzz-request.ts';
import { ValueReference } from './observed-values.ts';

/** Resolves to true if these requests reproduce the finding on a fresh cluster. */
export type Reproduces = (requests: readonly FuzzRequest[]) => Promise<boolean>;

export async function shrink(
  requests: readonly FuzzRequest[],
  reproduces: Reproduces,
): Promise<readonly FuzzRequest[]> {
  return simplify(await fewer(requests, reproduces), reproduces);
}

/** Removes smaller and smaller parts, starting with the oldest requests. */
async function fewer(requests: readonly FuzzRequest[], reproduces: Reproduces): Promise<readonly FuzzRequest[]> {
  let kept = requests;
  for (let size = Math.ceil(kept.length / 2); size >= 1; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let start = 0; start < kept.length && kept.length > 1; ) {
      const without = kept.toSpliced(start, size);
      if (without.length > 0 && (await reproduces(without))) kept = without;
      else start += size;
    }
  }
  return kept;
}

async function simplify(requests: readonly FuzzRequest[], reproduces: Reproduces): Promise<readonly FuzzRequest[]> {
  let kept = requests;
  for (let i = 0; i < kept.length; i++) {
    let wasSimplified = true;
    while (wasSimplified) {
      wasSimplified = false;
      for (const simpler of simplerValues(kept[i]!.message)) {
        const candidate = kept.with(i, { ...kept[i]!, message: simpler as FuzzRequest['message'] });
        if (!(await reproduces(candidate))) continue;
        kept = candidate;
        wasSimplified = true;
        break;
      }
    }
  }
  return kept;
}

/** Generates copies of a value with one part removed, largest parts first. */
function* simplerValues(value: unknown): Generator<unknown> {
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array || value instanceof ValueReference)
    return;
  if (Array.isArray(value)) {
    if (value.length > 1) yield value.slice(0, value.length >> 1);
    if (value.length > 3) return;
    for (let i = 0; i < value.length; i++) for (const simpler of simplerValues(value[i])) yield value.with(i, simpler);
    return;
  }
  const fields = Object.entries(value);
  for (const [name] of fields) yield Object.fromEntries(fields.filter(([other]) => other !== name));
  for (const [name, each] of fields) for (const simpler of simplerValues(each)) yield { ...value, [name]: simpler };
}
