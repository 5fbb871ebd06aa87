/**
 * Declares how each field of a custom resource is handled: supported, ignored with a warning, or rejected. It also
 * validates resources against these declarations.
 */
import type { Notice } from './conditions.ts';
import { isRecord, isSame, type Resource } from './objects.ts';

export interface FieldSupport {
  readonly kind: 'supported' | 'ignored' | 'rejected';
  /** An explanation in whole sentences, which appears in the status condition and in the manual. */
  readonly text: string;
  /** The values that a supported field can have. Any other value is rejected. */
  readonly values?: readonly string[];
  /** Whether the value of a rejected field only spells out its default, and is therefore accepted. */
  readonly isDefault?: ((value: unknown, resource: Resource) => boolean) | undefined;
}

/**
 * The support levels of a kind's fields, keyed by path below `spec`, such as `kafka.listeners.{name,port}`. Paths leave
 * out list indexes. An entry also covers all nested fields that have no entry of their own. The empty path stands for
 * the whole resource.
 */
export type FieldSupportMap = Readonly<Record<string, FieldSupport>>;

export const supported = (text = ''): FieldSupport => ({ kind: 'supported', text });
/**
 * Declares a supported field with a fixed set of values, separated by commas. The CRD cannot be relied on to check
 * them: it may be Strimzi's, and serve other versions with other values.
 */
export const oneOf = (values: string, text = ''): FieldSupport => ({ ...supported(text), values: values.split(',') });
/** Declares a field that has no effect. Setting it adds a Warning condition. */
export const ignored = (text: string): FieldSupport => ({ kind: 'ignored', text });
/** Declares an unsupported field. Setting it makes the resource NotReady, and the operator changes nothing. */
export const rejected = (text: string, isDefault?: FieldSupport['isDefault']): FieldSupport => ({
  kind: 'rejected',
  text,
  isDefault,
});

/** The annotations that switch something on or off. A mistyped value must not count as either. */
const SWITCHES =
  /^(strimzi\.io\/(pause-reconciliation|managed|use-connector-resources|skip-broker-scaledown-check)|skarab\.io\/(restrict-users|allow-data-loss|drop-old-clients-ca))$/;

/** Returns the same entries with `path` as a prefix. */
export const nestedIn = (path: string, fieldSupport: FieldSupportMap): FieldSupportMap =>
  Object.fromEntries(Object.entries(fieldSupport).map(([name, support]) => [`${path}.${name}`, support]));

function expand(pattern: string): string[] {
  const [, before, choices, after] = /^(.*?)\{(.*?)\}(.*)$/.exec(pattern) ?? [];
  return choices === undefined ? [pattern] : choices.split(',').flatMap((one) => expand(`${before}${one}${after}`));
}

/** The field support entries of one kind, with their `{a,b}` patterns expanded for lookup by path. */
export class FieldValidator {
  readonly #byPath: ReadonlyMap<string, FieldSupport>;
  /** The paths that have entries for nested fields. */
  readonly #branches = new Set(['']);

  constructor(fieldSupport: FieldSupportMap) {
    this.#byPath = new Map(
      Object.entries(fieldSupport).flatMap(([key, support]) => expand(key).map((path) => [path, support])),
    );
    for (const path of this.#byPath.keys())
      for (const { index } of path.matchAll(/\./g)) this.#branches.add(path.slice(0, index));
  }

  /**
   * Returns the warnings and errors for the fields that a resource sets. An unknown field is an error, because it might
   * be meant to restrict access.
   */
  validate(resource: Resource): { warnings: Notice[]; errors: string[] } {
    const whole = this.#byPath.get('');
    if (whole?.kind === 'rejected') return { warnings: [], errors: [whole.text] };
    const warnings = new Set<string>();
    const errors = new Set<string>();
    const visit = (value: unknown, path: string, inherited: FieldSupport | undefined): void => {
      const support = this.#byPath.get(path) ?? inherited;
      if (this.#branches.has(path)) {
        for (const item of [value].flat().filter(isRecord))
          for (const [name, field] of Object.entries(item)) visit(field, join(path, name), support);
      } else if (support === undefined)
        errors.add(`spec.${path} is unknown to this version of the operator; remove it.`);
      else if (support.kind === 'ignored') warnings.add(`spec.${path} has no effect. ${support.text}`);
      else if (support.kind === 'rejected' && !isEmpty(value) && !support.isDefault?.(value, resource))
        errors.add(`spec.${path} is not supported. ${support.text}`);

      const { values } = this.#byPath.get(path) ?? {};
      for (const one of [value].flat())
        if (values?.includes(one as string) === false)
          errors.add(`spec.${path} cannot be ${JSON.stringify(one)}. Use one of ${values.join(', ')}.`);
    };
    visit(resource.spec, '', undefined);
    for (const [name, value] of Object.entries(resource.metadata.annotations ?? {}))
      if (SWITCHES.test(name) && !/^(true|false)$/i.test(value))
        errors.add(`The annotation ${name} must be true or false.`);
    return { warnings: [...warnings].map((message) => ({ reason: 'IgnoredField', message })), errors: [...errors] };
  }

  /**
   * Compares the table with the CRD schema of `spec`. Returns one line for each field without an entry or with other
   * values, and for each entry without a field.
   */
  compareWithSchema(schema: Schema): string[] {
    const unused = new Set(this.#byPath.keys());
    const visit = (field: Schema, path: string, inherited: FieldSupport | undefined): string[] => {
      const { items, properties = items?.properties, enum: values = items?.enum } = field;
      const support = this.#byPath.get(path) ?? inherited;
      unused.delete(path);
      if (properties !== undefined)
        return Object.entries(properties).flatMap(([name, inner]) => visit(inner, join(path, name), support));
      if (support === undefined) return [`${path} has no support level`];
      const isChecked =
        support.kind !== 'supported' ||
        NOT_INTERPRETED.test(path) ||
        isSame(values?.toSorted(), support.values?.toSorted());
      return isChecked ? [] : [`${path} must declare the values ${values}`];
    };
    return [...visit(schema, '', undefined), ...[...unused].map((path) => `${path} is not a field`)];
  }
}

/** The fields with fixed values that the operator does not interpret. Kubernetes checks those that are passed on. */
const NOT_INTERPRETED = /(ipFamilies|ipFamilyPolicy|externalTrafficPolicy|dnsPolicy|emptyDir\.medium|artifacts\.\w+)$/;

/** The subset of an OpenAPI schema that is needed to list its fields. */
export interface Schema {
  readonly properties?: Readonly<Record<string, Schema>> | undefined;
  readonly items?: Schema;
  readonly enum?: readonly string[] | undefined;
}

const isEmpty = (value: unknown): boolean => value === '' || (Array.isArray(value) && value.length === 0);
const join = (path: string, name: string): string => (path === '' ? name : `${path}.${name}`);

const WORDS = { supported: 'supported', ignored: 'ignored', rejected: 'rejected' } as const;

/** Returns the lines of the Markdown table that documents these fields. */
export function formatFieldTable(fieldSupport: FieldSupportMap): string[] {
  const rows = Object.entries(fieldSupport).map(
    ([path, { kind, text }]) =>
      `| ${path === '' ? 'all' : `\`${path.replaceAll(',', ', ')}\``} | ${WORDS[kind]} | ${text} |`,
  );
  return ['| Field below `spec` | Support | Notes |', '| --- | --- | --- |', ...rows];
}
