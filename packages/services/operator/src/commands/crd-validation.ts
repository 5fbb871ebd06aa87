/** Validates a resource against its CRD, as the API server does when it is applied. */
import { type CelInput, run } from '@bufbuild/cel';
import { getOrInsert, nearest } from '@skarab/base';
import { Ajv, type ErrorObject, type SchemaValidateFunction, type ValidateFunction } from 'ajv';
import type { Resource } from '../core/objects.ts';
import { CRD_SCHEMAS } from '../generated/crd-schemas.ts';

const CEL_RULES = 'x-kubernetes-validations';

interface CelRule {
  readonly rule: string;
  readonly message: string;
}

/** A rule also fails if it cannot be evaluated, such as when it reads a missing field. */
const checkRules: SchemaValidateFunction = (rules: readonly CelRule[], self: CelInput) => {
  const broken = rules.filter(({ rule }) => run(rule, { self }) !== true);
  checkRules.errors = broken.map(({ message }) => ({ keyword: CEL_RULES, message }));
  return broken.length === 0;
};

const ajv = new Ajv({ allErrors: true, verbose: true, strict: false, unicodeRegExp: false, code: { optimize: false } });
ajv.addKeyword({ keyword: CEL_RULES, type: 'object', validate: checkRules });
const validators = new Map<string, ValidateFunction>();

/** Returns one sentence for each violation. The resource must be of a kind that the operator serves. */
export function crdViolations(resource: Resource): string[] {
  const validate = getOrInsert(validators, resource.kind, () => ajv.compile(JSON.parse(CRD_SCHEMAS[resource.kind]!)));
  const errors = validate(resource) ? [] : validate.errors!;
  // The error of a choice summarizes those of its branches.
  const sentences = errors.filter(({ schemaPath }) => !/\/(oneOf|anyOf)\/\d/.test(schemaPath)).map(describe);
  return [...(resource.metadata?.name ? [] : ['metadata.name is required.']), ...sentences];
}

function describe({ instancePath, keyword, params, message, schema, parentSchema, data }: ErrorObject): string {
  const path = instancePath.replace(/\/(\d+)(?=\/|$)/g, '[$1]').replaceAll('/', '.');
  const field = (name?: string): string => (name === undefined ? path : `${path}.${name}`).slice(1);

  switch (keyword) {
    case 'required':
      return `${field(params['missingProperty'])} is required.`;
    case 'additionalProperties': {
      const meant = nearest(params['additionalProperty'], Object.keys(parentSchema!['properties']), 2);
      return `${field(params['additionalProperty'])} is an unknown field.${meant ? ` Did you mean ${meant}?` : ''}`;
    }
    case 'enum':
      return `${field()} is ${JSON.stringify(data)}, but must be one of ${params['allowedValues'].join(', ')}.`;
    case 'oneOf': {
      const names = (schema as { properties: object }[]).flatMap(({ properties }) => Object.keys(properties));
      return `${field()} must have exactly one of ${names.join(', ')}.`;
    }
    case 'anyOf':
      return `${field()} must be an integer or a string.`;
    case CEL_RULES:
      return `${field()}: ${message!.replace(/\.?$/, '.')}`;
    default:
      return `${field()} ${message}.`;
  }
}
