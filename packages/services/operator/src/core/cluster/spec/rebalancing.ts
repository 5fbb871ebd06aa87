/** Turns `spec.cruiseControl.config` into the settings of the built-in rebalancer, which has Cruise Control's names. */
import { ConfigError } from '@skarab/base';
import { readSettings } from '@skarab/config/settings';
import { checkIgnoredSettings, engineSettings } from '@skarab/rebalancer/engine';
import { type Notice, Refusal } from '../../conditions.ts';
import { configTexts } from '../../config-values.ts';
import type { KafkaResource } from '../resources.ts';

/** The operator looks for the default topic to see whether a move is open. */
const NAMES = new Set(Object.values(engineSettings).map(({ kafkaName }) => kafkaName)).difference(
  new Set(['state.topic']),
);

/** Errors: Refusal. */
export function rebalancerSettingsOf(resource: KafkaResource | undefined, warnings: Notice[] = []) {
  const given = Object.entries(configTexts(resource?.spec?.cruiseControl?.config));
  const unknown = given.map(([name]) => name).filter((name) => !NAMES.has(name));
  if (unknown.length > 0)
    warnings.push({
      reason: 'IgnoredConfiguration',
      message: `The rebalancer has no use for ${unknown.join(', ')} of spec.cruiseControl.config.`,
    });
  try {
    checkIgnoredSettings(new Map(given));
    return readSettings(engineSettings, new Map(given.filter(([name]) => NAMES.has(name))));
  } catch (error) {
    throw error instanceof ConfigError ? new Refusal(`In spec.cruiseControl.config: ${error.message}`) : error;
  }
}
