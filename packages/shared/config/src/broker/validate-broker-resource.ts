/**
 * Validates the name of a BROKER resource: empty for the defaults of the cluster, or a broker's ID.
 *
 * Source: ControllerConfigurationValidator.validateBrokerName.
 */

import { parseInteger } from '@skarab/base/java';
import { type ConfigProblem, invalidRequest } from '../config-problem.ts';

/** Returns the problem with a resource name; undefined if it is valid. */
export function validateBrokerResource(name: string): ConfigProblem | undefined {
  if (name === '') return undefined;
  const id = parseInteger(name, 32);
  if (id === undefined) return invalidRequest('Unable to parse broker name as a base 10 number.');
  return id < 0n ? invalidRequest('Invalid negative broker ID.') : undefined;
}
