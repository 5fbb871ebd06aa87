/** `/config` and `/mode`: settings of subjects and of contexts. */
import { clearForImport } from '../deletion.ts';
import { contextOf, GLOBAL_CONTEXT, inContext, isContext } from '../qualified-subject.ts';
import { checkWritable } from '../registration.ts';
import {
  COMPATIBILITY_LEVELS,
  COMPATIBILITY_POLICIES,
  type CompatibilityLevel,
  type CompatibilityPolicy,
  MODES,
  type Mode,
  type RegistryRecord,
  type SubjectConfig,
} from '../registry-record.ts';
import {
  invalidLevel,
  invalidMode,
  levelNotConfigured,
  modeNotConfigured,
  RestError,
  subjectNotFound,
} from '../rest-error.ts';
import type { ApiCall } from './api-call.ts';
import { booleanIn, type FieldReader, metadataIn, newRuleSetIn, stringIn } from './body-fields.ts';
import type { Endpoint } from './endpoint.ts';
import { checkOperation } from './subject-access.ts';

const SETTINGS: Readonly<Record<string, FieldReader<unknown>>> = {
  // Requests call the level `compatibility` and responses call it `compatibilityLevel`, but clients send both names.
  compatibility: levelIn,
  compatibilityLevel: levelIn,
  failOnWarnings: booleanIn,
  normalize: booleanIn,
  validateFields: booleanIn,
  validateNewSchemas: booleanIn,
  validateRules: falseIn,
  compatibilityPolicy: policyIn,
  alias: (name, value) => stringIn(name, value) || undefined,
  compatibilityGroup: stringIn,
  defaultMetadata: metadataIn,
  overrideMetadata: metadataIn,
  defaultRuleSet: newRuleSetIn,
  overrideRuleSet: newRuleSetIn,
};

const configEndpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: '/config',
    read: ({ state }, call) => {
      const { givenSubject: subject } = call;
      if (call.flag('defaultToGlobal')) return state.config(subject);
      const config = state.ownConfig(subject);
      if (config === undefined && !hasDefaults(subject)) throw levelNotConfigured(subject);
      return state.withDefaults(config);
    },
  },
  {
    method: 'PUT',
    path: '/config',
    write: ({ state }, { givenSubject: subject, fields }) => {
      const config = changedConfig(state.ownConfig(subject), fields);
      checkWritable(state, subject);
      const { compatibilityLevel: compatibility, ...others } = config;
      const result = { compatibility, ...others, alias: fields['alias'] ?? others.alias };
      return { records: [{ keytype: 'CONFIG', subject, config }], result };
    },
  },
  {
    method: 'DELETE',
    path: '/config',
    write: ({ state }, { givenSubject: subject }) => {
      const old = state.ownConfig(subject);
      if (old === undefined && !hasDefaults(subject)) throw subjectNotFound(subject);
      checkWritable(state, subject);
      return { records: [{ keytype: 'CONFIG', subject, config: undefined }], result: state.withDefaults(old) };
    },
  },
];

const modeEndpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: '/mode',
    read: ({ state }, call) => {
      const { givenSubject: subject } = call;
      const mode = call.flag('defaultToGlobal') ? state.mode(subject) : state.ownMode(subject);
      if (mode === undefined && !hasDefaults(subject)) throw modeNotConfigured(subject);
      return { mode: mode ?? 'READWRITE' };
    },
  },
  {
    method: 'PUT',
    path: '/mode',
    write: ({ state }, call) => {
      const { givenSubject: subject, fields } = call;
      const mode = modeIn(subject, fields['mode']);
      const isCleared = mode === 'IMPORT' && state.mode(subject) !== 'IMPORT' && !call.flag('force');
      const records = isCleared ? clearForImport(state, subject === ALL_SETTINGS ? '' : subject) : [];
      for (const record of records)
        if (record.keytype === 'SCHEMA' && record.id === undefined)
          checkOperation(call.access, 'Delete', record.subject);
      return { records: [...records, { keytype: 'MODE', subject, mode }], result: { mode: fields['mode'] } };
    },
  },
  {
    method: 'DELETE',
    path: '/mode',
    write: ({ state }, call) => {
      const { givenSubject: scope } = call;
      const old = state.ownMode(scope);
      if (old === undefined && !hasDefaults(scope)) throw subjectNotFound(scope);
      const isInside = (other: string): boolean => !isContext(other) && contextOf(other) === contextOf(scope);
      const inner = isContext(scope) && call.flag('recursive') ? state.subjectsWithMode().filter(isInside) : [];
      for (const subject of inner) checkOperation(call.access, 'WriteCompatibility', subject);
      const records = [scope, ...inner].map(
        (subject): RegistryRecord => ({ keytype: 'MODE', subject, mode: undefined }),
      );
      return { records, result: { mode: old ?? 'READWRITE' } };
    },
  },
];

/** Each endpoint exists twice: for a whole context, and for one subject. */
export const settingEndpoints: readonly Endpoint[] = [...configEndpoints, ...modeEndpoints].flatMap((endpoint) => [
  endpoint,
  { ...endpoint, path: `${endpoint.path}/:subject` },
]);

const ALL_SETTINGS = inContext(GLOBAL_CONTEXT, '');

/** Returns whether the key is that of the default context or of the global settings. Their settings always exist. */
const hasDefaults = (subject: string): boolean => subject === '' || subject === ALL_SETTINGS;

/**
 * Applies the fields of a request to the settings. A null removes a setting.
 * Errors: RestError 42203 for an unknown level, 422 for an unsupported setting, 400 for a value of the wrong type.
 */
function changedConfig(old: SubjectConfig | undefined, fields: ApiCall['fields']): SubjectConfig {
  const config: Record<string, unknown> = { ...old };
  for (const [name, value] of Object.entries(fields)) {
    const read = Object.hasOwn(SETTINGS, name) ? SETTINGS[name] : undefined;
    // Some clients send every setting that they know, with null for the settings that they do not mean to change.
    if (value === null && (read === undefined || name === 'compatibilityLevel')) continue;
    if (read === undefined) throw new RestError(422, `The setting ${name} is not supported`);
    config[name === 'compatibility' ? 'compatibilityLevel' : name] = read(name, value);
  }
  return config;
}

/** Reads a setting whose feature this registry lacks, so that it can only be false. */
function falseIn(name: string, value: unknown): false | undefined {
  if (value === null || value === false) return value ?? undefined;
  throw new RestError(422, `The setting ${name} can only be false`);
}

function policyIn(name: string, value: unknown): CompatibilityPolicy | undefined {
  if (value === null) return undefined;
  const policy = COMPATIBILITY_POLICIES.find((known) => known === wordIn(value));
  if (policy === undefined) throw new RestError(422, `The setting ${name} can only be STRICT or LENIENT`);
  return policy;
}

function levelIn(_name: string, value: unknown): CompatibilityLevel | undefined {
  if (value === undefined || value === null) return undefined;
  const level = COMPATIBILITY_LEVELS.find((known) => known === wordIn(value));
  if (level === undefined) throw invalidLevel();
  return level;
}

/** Returns undefined for null, which removes the mode. Errors: RestError 42204. */
function modeIn(subject: string, value: unknown): Mode | undefined {
  if (value === null) return undefined;
  const name = wordIn(value);
  if (name === 'FORWARD' && subject !== ALL_SETTINGS) throw invalidMode('Forward mode only supported on global level');
  const mode = MODES.find((known) => known === name);
  if (mode === undefined) throw invalidMode();
  return mode;
}

const wordIn = (value: unknown): string | undefined => (typeof value === 'string' ? value.toUpperCase() : undefined);
