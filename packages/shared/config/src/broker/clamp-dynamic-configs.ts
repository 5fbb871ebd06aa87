/**
 * Clamps dynamically configured assignment intervals to the bounds in the broker's properties file. The bounds may have
 * changed since the intervals were stored.
 *
 * Source: GroupCoordinatorConfig.clampDynamicConfigs.
 */
import { parseConfigValue } from '../config-def.ts';
import { brokerConfigDef } from '../resource-defs.ts';

/**
 * Clamps the assignment intervals in `configs` in place. Returns a message for each value that changed.
 *
 * @throws ConfigError
 */
export function clampDynamicConfigs(configs: Map<string, string>): string[] {
  return ['consumer', 'share', 'streams'].flatMap((kind) => {
    const name = `group.${kind}.assignment.interval.ms`;
    if (!configs.has(name)) return [];
    const min = numberOf(`group.${kind}.min.assignment.interval.ms`, configs);
    const max = numberOf(`group.${kind}.max.assignment.interval.ms`, configs);
    const value = numberOf(name, configs);
    const capped = Math.min(max, Math.max(min, value));
    if (capped === value) return [];
    configs.set(name, String(capped));
    const bound = value < min ? `is below the allowed minimum ${min}` : `exceeds the allowed maximum ${max}`;
    return [`The config '${name}' has value ${value} which ${bound}. The effective value will be capped to ${capped}.`];
  });
}

function numberOf(name: string, configs: ReadonlyMap<string, string>): number {
  const text = configs.get(name);
  const key = brokerConfigDef.get(name);
  return Number(text === undefined || key === undefined ? brokerConfigDef.default(name) : parseConfigValue(key, text));
}
