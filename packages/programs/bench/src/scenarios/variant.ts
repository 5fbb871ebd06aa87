/** Runs the load of a scenario against another kind of server. */
import type { ServerKind } from '../systems/server-kind.ts';
import { consumeScenarios } from './consume.ts';
import { latencyScenarios } from './latency.ts';
import { produceScenarios } from './produce.ts';
import type { LoadScenario } from './scenario.ts';

/** Returns the scenario `PREFIX-NAME`. `about` is a sentence about the server. */
export function variantOf(name: string, prefix: string, server: ServerKind, about: string): LoadScenario {
  const scenario = [...produceScenarios, ...consumeScenarios, ...latencyScenarios].find((one) => one.name === name);
  if (scenario === undefined) throw new Error(`unknown load '${name}'`);
  return {
    ...scenario,
    name: `${prefix}-${name}`,
    about: `${about} ${scenario.about}`,
    server,
    set: 'full',
    needsStorage: true,
  };
}
