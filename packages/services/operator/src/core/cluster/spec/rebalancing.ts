/**
 * Converts `spec.cruiseControl.config` into settings for the built-in rebalancer, which uses Cruise Control's setting
 * names.
 */
import { ConfigError } from '@skarab/base';
import { readSettings } from '@skarab/config/settings';
import { checkIgnoredSettings, engineSettings } from '@skarab/rebalancer/engine';
import { InvalidResourceError, type Notice } from '../../conditions.ts';
import { toConfigStrings } from '../../config-values.ts';
import type { KafkaResource } from '../resources.ts';

/**
 * The settings that users may set. `state.topic` is excluded, because the operator looks for the default topic to find
 * unfinished rebalances.
 */
const NAMES = new Set(Object.values(engineSettings).map(({ kafkaName }) => kafkaName)).difference(
  new Set(['state.topic']),
);

/** @throws InvalidResourceError if a setting is invalid. */
export function parseRebalancerSettings(resource: KafkaResource | undefined, warnings: Notice[] = []) {
  const given = Object.entries(toConfigStrings(resource?.spec?.cruiseControl?.config));
  const unknown = given.map(([name]) => name).filter((name) => !NAMES.has(name));
  if (unknown.length > 0)
    warnings.push({
      reason: 'IgnoredConfiguration',
      message: `The rebalancer ignores ${unknown.join(', ')} of spec.cruiseControl.config.`,
    });
  try {
    checkIgnoredSettings(new Map(given));
    return readSettings(engineSettings, new Map(given.filter(([name]) => NAMES.has(name))));
  } catch (error) {
    throw error instanceof ConfigError
      ? new InvalidResourceError(`In spec.cruiseControl.config: ${error.message}`)
      : error;
  }
}
