/**
 * Declares how each field of a custom resource is handled: supported, ignored with a warning, or rejected. It also
 * validates resources against these declarations.
 */
import type { Notice } from './conditions.ts';
import { isRecord, type Resource } from './objects.ts';

export interface FieldSupport {
  readonly kind: 'supported' | 'ignored' | 'rejected';
  /** An explanation in whole sentences, which appears in the status condition and in the manual. */
  readonly text: string;
}

/**
 * The support levels of a kind's fields, keyed by path below `spec`, such as `kafka.listeners.{name,port}`. Paths leave
 * out list indexes. An entry also covers all nested fields that have no entry of their own. The empty path stands for
 * the whole resource.
 */
export type FieldSupportMap = Readonly<Record<string, FieldSupport>>;

export const supported = (text = ''): FieldSupport => ({ kind: 'supported', text });
/** Declares a field that has no effect. Setting it adds a Warning condition. */
export const ignored = (text: string): FieldSupport => ({ kind: 'ignored', text });
/** Declares an unsupported field. Setting it makes the resource NotReady, and the operator changes nothing. */
export const rejected = (text: string): FieldSupport => ({ kind: 'rejected', text });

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
    const [warnings, errors] = [new Set<string>(), new Set<string>()];
    const visit = (value: unknown, path: string, inherited: FieldSupport | undefined): void => {
      const support = this.#byPath.get(path) ?? inherited;
      if (this.#branches.has(path)) {
        for (const item of [value].flat().filter(isRecord))
          for (const [name, field] of Object.entries(item)) visit(field, join(path, name), support);
      } else if (support === undefined)
        errors.add(`spec.${path} is unknown to this version of the operator; remove it.`);
      else if (support.kind === 'ignored') warnings.add(`spec.${path} has no effect. ${support.text}`);
      else if (support.kind === 'rejected') errors.add(`spec.${path} is not supported. ${support.text}`);
    };
    visit(resource.spec, '', undefined);
    return { warnings: [...warnings].map((message) => ({ reason: 'IgnoredField', message })), errors: [...errors] };
  }

  /**
   * Compares the table with the CRD schema of `spec`. Returns one line for each field without an entry, and for each
   * entry without a field.
   */
  compareWithSchema(schema: Schema): string[] {
    const unused = new Set(this.#byPath.keys());
    const visit = ({ items, properties = items?.properties }: Schema, path: string, hasEntry: boolean): string[] => {
      const isCovered = unused.delete(path) || hasEntry;
      if (properties === undefined) return isCovered ? [] : [`${path} has no support level`];
      return Object.entries(properties).flatMap(([name, field]) => visit(field, join(path, name), isCovered));
    };
    return [...visit(schema, '', false), ...[...unused].map((path) => `${path} is not a field`)];
  }
}

/** The subset of an OpenAPI schema that is needed to list its fields. */
export interface Schema {
  readonly properties?: Readonly<Record<string, Schema>> | undefined;
  readonly items?: Schema;
}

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
