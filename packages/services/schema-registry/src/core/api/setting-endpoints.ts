/** The endpoints `/config` and `/mode`, for the settings of subjects and contexts. */
import { ANY_OBJECT, describedAs, maybe, tolerantObject } from '@skarab/http/api';
import * as v from 'valibot';
import { clearForImport } from '../deletion.ts';
import { contextOf, GLOBAL_CONTEXT, inContext, isContext } from '../qualified-subject.ts';
import { checkWritable } from '../registration.ts';
import {
  COMPATIBILITY_LEVELS,
  COMPATIBILITY_POLICIES,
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
import { BOOLEAN, METADATA, NEW_RULE_SET, STRING } from './bodies.ts';
import { type Endpoint, withBody } from './endpoint.ts';
import { parameters } from './parameters.ts';
import { checkOperation } from './subject-access.ts';

/** Declares a field that accepts one of `words` in any letter case. `onInvalid` returns the error for another value. */
function enumField<Word extends string>(words: readonly Word[], onInvalid: () => RestError) {
  const find = (value: unknown): Word => {
    const word = words.find((known) => known === wordIn(value));
    if (word === undefined) throw onInvalid();
    return word;
  };
  return maybe(v.pipe(v.unknown(), v.transform(find), v.picklist(words)));
}

const canOnlyBe = (name: string, values: string) => new RestError(422, `The setting ${name} can only be ${values}`);

const FIELDS = {
  // Requests call the level `compatibility` and responses call it `compatibilityLevel`, but clients send both names.
  compatibility: enumField(COMPATIBILITY_LEVELS, invalidLevel),
  compatibilityLevel: enumField(COMPATIBILITY_LEVELS, invalidLevel),
  failOnWarnings: BOOLEAN,
  normalize: BOOLEAN,
  validateFields: BOOLEAN,
  validateNewSchemas: BOOLEAN,
  // This registry cannot validate rules, so only `false` is accepted.
  validateRules: maybe(v.pipe(v.unknown(), v.transform(onlyFalse), v.literal(false))),
  compatibilityPolicy: enumField(COMPATIBILITY_POLICIES, () => canOnlyBe('compatibilityPolicy', 'STRICT or LENIENT')),
  alias: STRING,
  compatibilityGroup: STRING,
  defaultMetadata: METADATA,
  overrideMetadata: METADATA,
  defaultRuleSet: NEW_RULE_SET,
  overrideRuleSet: NEW_RULE_SET,
};
/**
 * The body of a config update. A null removes a setting, and becomes a field whose value is undefined.
 *
 * @throws RestError 42203 if the compatibility level is unknown.
 * @throws RestError 422 if a setting is unsupported.
 */
const SETTINGS = v.pipe(ANY_OBJECT, v.transform(withoutUnchangedFields), tolerantObject(FIELDS));
const MODE = tolerantObject({ mode: v.optional(describedAs(v.nullable(v.picklist(MODES)), v.unknown())) });

const configEndpoints: readonly Endpoint[] = [
  {
    method: 'GET',
    path: '/config',
    summary: 'Returns the settings',
    query: parameters('defaultToGlobal'),
    read: ({ state }, call) => {
      const { givenSubject: subject } = call;
      if (call.query.defaultToGlobal) return state.config(subject);
      const config = state.ownConfig(subject);
      if (config === undefined && !hasDefaults(subject)) throw levelNotConfigured(subject);
      return state.withDefaults(config);
    },
  },
  withBody({
    method: 'PUT',
    path: '/config',
    summary: 'Changes settings',
    body: SETTINGS,
    write: ({ state }, { givenSubject: subject, body }) => {
      const config = changedConfig(state.ownConfig(subject), body);
      checkWritable(state, subject);
      const { compatibilityLevel: compatibility, ...others } = config;
      const result = { compatibility, ...others, alias: body.alias ?? others.alias };
      return { records: [{ keytype: 'CONFIG', subject, config }], result };
    },
  }),
  {
    method: 'DELETE',
    path: '/config',
    summary: 'Removes the settings',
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
    summary: 'Returns the mode',
    query: parameters('defaultToGlobal'),
    read: ({ state }, call) => {
      const { givenSubject: subject } = call;
      const mode = call.query.defaultToGlobal ? state.mode(subject) : state.ownMode(subject);
      if (mode === undefined && !hasDefaults(subject)) throw modeNotConfigured(subject);
      return { mode: mode ?? 'READWRITE' };
    },
  },
  withBody({
    method: 'PUT',
    path: '/mode',
    summary: 'Changes the mode',
    query: parameters('force'),
    body: MODE,
    write: ({ state }, call) => {
      const { givenSubject: subject, body } = call;
      const mode = parseMode(subject, body.mode);
      const isCleared = mode === 'IMPORT' && state.mode(subject) !== 'IMPORT' && !call.query.force;
      const records = isCleared ? clearForImport(state, subject === ALL_SETTINGS ? '' : subject) : [];
      for (const record of records)
        if (record.keytype === 'SCHEMA' && record.id === undefined)
          checkOperation(call.access, 'Delete', record.subject);
      return { records: [...records, { keytype: 'MODE', subject, mode }], result: { mode: body.mode } };
    },
  }),
  {
    method: 'DELETE',
    path: '/mode',
    summary: 'Removes the mode',
    query: parameters('recursive'),
    write: ({ state }, call) => {
      const { givenSubject: scope } = call;
      const old = state.ownMode(scope);
      if (old === undefined && !hasDefaults(scope)) throw subjectNotFound(scope);
      const isInside = (other: string): boolean => !isContext(other) && contextOf(other) === contextOf(scope);
      const inner = isContext(scope) && call.query.recursive ? state.subjectsWithMode().filter(isInside) : [];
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

/**
 * Whether the subject stands for the default context or for the global settings. These two always have default
 * settings.
 */
const hasDefaults = (subject: string): boolean => subject === '' || subject === ALL_SETTINGS;

/**
 * Drops the null fields that don't mean "remove this setting". Some clients send every setting that they know, with
 * null for those that they do not mean to change.
 *
 * @throws RestError 422.
 */
function withoutUnchangedFields(body: Readonly<Record<string, unknown>>): unknown {
  const fields = Object.entries(body).filter(
    ([name, value]) => value !== null || (Object.hasOwn(FIELDS, name) && name !== 'compatibilityLevel'),
  );
  const [unknown] = fields.find(([name]) => !Object.hasOwn(FIELDS, name)) ?? [];
  if (unknown !== undefined) throw new RestError(422, `The setting ${unknown} is not supported`);
  return Object.fromEntries(fields);
}

function changedConfig(old: SubjectConfig | undefined, body: v.InferOutput<typeof SETTINGS>): SubjectConfig {
  const { compatibility, ...others } = body;
  const config = { ...old, ...('compatibility' in body && { compatibilityLevel: compatibility }), ...others };
  return config.alias === '' ? { ...config, alias: undefined } : config;
}

function onlyFalse(value: unknown): unknown {
  if (value !== false) throw canOnlyBe('validateRules', 'false');
  return value;
}

/**
 * Parses the mode in a request. Returns undefined for null, which removes the mode.
 *
 * @throws RestError 42204.
 */
function parseMode(subject: string, value: unknown): Mode | undefined {
  if (value === null) return undefined;
  const name = wordIn(value);
  if (name === 'FORWARD' && subject !== ALL_SETTINGS) throw invalidMode('Forward mode only supported on global level');
  const mode = MODES.find((known) => known === name);
  if (mode === undefined) throw invalidMode();
  return mode;
}

const wordIn = (value: unknown): string | undefined => (typeof value === 'string' ? value.toUpperCase() : undefined);
