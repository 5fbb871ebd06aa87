/** The schema of the value `config`, from the same tables by which nodes and services check their settings. */
import { brokerConfigDef, type ConfigKey, otherBrokerConfigs } from '@skarab/config';
import type { Setting } from '@skarab/config/settings';
import type { Schema } from './schema.ts';

const SCALAR: Schema = { type: ['string', 'number', 'boolean', 'null'] };
/** Helm reads numbers as doubles, so a larger one must be written as a string. */
const MAX_EXACT = Number.MAX_SAFE_INTEGER;
const MAXIMUMS: Readonly<Record<string, number>> = { SHORT: 0x7fff, INT: 0x7fffffff, LONG: MAX_EXACT };

/** A string value must match `pattern`, or refer to a config provider. */
const typed = (types: readonly string[], pattern: string): Schema => ({
  type: [...types, 'string', 'null'],
  pattern: `^(${pattern})$|\\$\\{`,
});
const FLAG = typed(['boolean'], 'true|false|True|False|TRUE|FALSE');

function choice(choices: readonly string[], ignoresCase: boolean): Schema {
  const spellings = choices.flatMap((one) => (ignoresCase ? [one, one.toLowerCase(), one.toUpperCase()] : [one]));
  const escaped = [...new Set(spellings)].map((one) => one.replaceAll(/[^\w-]/g, '\\$&'));
  const isNumber = (one: string): boolean => Number.isInteger(Number(one));
  return typed(
    [...(choices.some(isNumber) ? ['integer'] : []), ...(choices.includes('true') ? ['boolean'] : [])],
    escaped.join('|'),
  );
}

function ofConfigKey({ type, validator }: ConfigKey): Schema {
  if (type === 'BOOLEAN') return FLAG;
  if (validator?.kind === 'in' || validator?.kind === 'inIgnoringCase')
    return choice(validator.values, validator.kind === 'inIgnoringCase');
  if (type !== 'DOUBLE' && !(type in MAXIMUMS)) return SCALAR;
  const { min = null, max = null } = validator?.kind === 'range' ? validator : {};
  const limit = MAXIMUMS[type] ?? MAX_EXACT;
  const range = { minimum: Number(min ?? -limit), maximum: Math.min(Number(max ?? limit), limit) };
  return { ...(type === 'DOUBLE' ? typed(['number'], '[-+.0-9eE]+') : typed(['integer'], '-?[0-9]+')), ...range };
}

/** Derives a schema from a setting, which has only a description of its values and a function that checks them. */
function ofSetting({ values, exactValues = values, accepts, parse }: Setting<unknown>): Schema {
  if (values === 'true or false') return FLAG;
  const range = /^an integer (?:from|of at least) (-?\d+) (?:to|and at most) (\d+)$/.exec(exactValues);
  if (range !== null)
    return { ...typed(['integer'], '-?[0-9]+'), minimum: Number(range[1]), maximum: Number(range[2]) };
  const choices = values.split(', ');
  const isChoice = choices.every((one) => /^[\w.-]+$/.test(one) && accepts(parse(one))) && !accepts(parse('?'));
  return isChoice ? choice(choices, true) : SCALAR;
}

/** Refuses wrong values and unknown names. */
export function brokerConfigSchema(): Schema {
  const known = [
    ...otherBrokerConfigs().map((name) => [name, SCALAR]),
    ...brokerConfigDef.keys.map((key) => [key.name, ofConfigKey(key)]),
  ];
  return {
    type: 'object',
    properties: Object.fromEntries(known),
    patternProperties: {
      '^(config\\.providers($|\\.)|(listener\\.name|rsm\\.config|rlmm\\.config)\\.)[\\w.-]*$': SCALAR,
    },
    additionalProperties: false,
  };
}

/** Like `brokerConfigSchema`, but allows unknown names, because services pass many on to clients and plugins. */
export function serviceConfigSchema(settings: readonly Setting<unknown>[]): Schema {
  const known = settings.map((setting) => [setting.kafkaName, ofSetting(setting)]);
  return {
    type: 'object',
    properties: Object.fromEntries(known),
    propertyNames: { pattern: '^[\\w.-]+$' },
    additionalProperties: SCALAR,
  };
}
