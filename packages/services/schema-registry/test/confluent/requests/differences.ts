/** Changes that one registry makes and the other does not, or makes in another way. */
import { why } from './reasons.ts';
import { fixed, int, one, proto, type RegistryRequest, record } from './samples.ts';

const rule = { name: 'check', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true' };
const ruleSet = { domainRules: [rule] };
const tagsToAdd = [{ schemaEntity: { entityPath: 'M.a', entityType: 'sr_field' }, tags: ['PII'] }];
const references = [{ name: 'R', subject: ':.:s', version: 1 }];

export const differences: readonly RegistryRequest[] = [
  ['POST /subjects/s/versions', one],
  ['POST /subjects/unpacked/versions', proto('message M { int32 a = 1; }')],
  ['POST /subjects/unpacked/versions/1/tags', { tagsToAdd }, why.noPackage],
  ['PUT /mode/imported', { mode: 'IMPORT' }],
  ['POST /subjects/imported/versions', { ...fixed(1), id: 30, version: 1 }],
  ['POST /subjects/imported/versions', { ...fixed(2), id: 31, version: 1 }, why.overwrite],
  [
    'POST /subjects/:.other:s/versions',
    { ...record('Outer', { name: 'r', type: 'R' }), references },
    why.defaultContext,
  ],
  ['POST /subjects/:.other:/versions', int, why.invalid],
  ['POST /subjects/import/versions', proto('import "other.proto"; message M {}'), why.laterId],
  ['POST /subjects/twice/versions', proto('message M { int32 a = 1; bool b = 1; }'), why.invalid],
  ['PUT /config/a', { compatibilityLevel: 'NONE' }, why.level],
  ['PUT /config/b', { speed: 1 }, why.unsupported],
  ['PUT /config/c', { compatibilityPolicy: 'LAX' }, why.unsupported],
  ['PUT /config/d', { validateRules: true }, why.unsupported],
  ['PUT /config/e', { defaultRuleSet: ruleSet }, why.rules],
  ['POST /subjects/rules/versions', { ...one, ruleSet }, why.rules],
  ['POST /subjects/rules/versions', { ...one, ruleSet: { domainRules: [{ ...rule, kind: 'SOME' }] } }, why.parser],
];
