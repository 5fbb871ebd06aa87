/** Turns the entries of the connector form into a configuration. */
import { parseSettings, type Values } from '../shared/fields.tsx';

export const CLASS = 'connector.class';
/** The names of the form's own fields. They have a space, so that they cannot be mistaken for settings. */
export const FURTHER = 'further settings';
export const PASTED = 'pasted JSON';
export const DRAFT = 'draft config';
export const SECRETS = 'secret names';

const isObject = (json: unknown): json is Record<string, unknown> =>
  typeof json === 'object' && json !== null && !Array.isArray(json);

/** Accepts a configuration, or a body of `POST /connectors` with `name` and `config`. */
function parseConnector(text: string): Values {
  // Connect takes numbers as strings. Their source keeps the digits that a double would lose.
  const keepDigits = (name: string, value: unknown, { source }: { source?: string } = {}): unknown => {
    if (typeof value !== 'number') return value;
    if (source === undefined && Math.abs(value) > Number.MAX_SAFE_INTEGER) throw new Error(`Put ${name} in quotes.`);
    return source ?? String(value);
  };
  let json: unknown;
  try {
    json = JSON.parse(text, keepDigits);
  } catch (error) {
    throw new Error(`The JSON is not valid: ${(error as Error).message}`);
  }
  if (!isObject(json)) throw new Error('The JSON must be an object.');

  const { name, config, tasks: _, type: __, ...others } = json;
  if (isObject(config) && Object.keys(others).length > 0)
    throw new Error(`The console cannot apply ${Object.keys(others).join(', ')}. Remove it from the JSON.`);
  const entries = Object.entries(isObject(config) ? { ...(name !== undefined && { name }), ...config } : json);
  const nested = entries.find(([, value]) => typeof value === 'object');
  if (nested !== undefined) throw new Error(`The value of ${nested[0]} must be a string.`);
  return Object.fromEntries(entries.map(([key, value]) => [key, String(value)]));
}

/**
 * A browser changes the line breaks in a field. So a field that the user has not edited keeps the exact value from
 * which the form was filled.
 *
 * @throws Error
 */
export function configOf(values: Values): Values {
  const { [PASTED]: pasted, [DRAFT]: filled = '{}', [FURTHER]: further, [SECRETS]: _, ...fields } = values;
  if (pasted !== undefined) return parseConnector(pasted || '{}');
  const config: Record<string, string> = JSON.parse(filled);
  const plain = (text: string): string => text.replace(/\r\n?/g, '\n');
  for (const [name, value] of Object.entries(fields)) {
    if (plain(value) === plain(config[name] ?? '')) continue;
    if (value === '') delete config[name];
    else config[name] = value;
  }
  return { ...config, ...parseSettings(further) };
}
