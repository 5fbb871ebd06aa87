/** The result of validating a configuration, in the form of the REST API. Source: ConfigInfos, ConfigKeyInfo. */

import { messageOf } from '@skarab/base';
import { HIDDEN } from '@skarab/config';
import type { PluginSetting, PluginSettings, Properties } from '@skarab/connector';
import { sinkConfig, sourceConfig } from './connector-config.ts';
import type { PluginDescription, SettingDescription } from './plugin-catalogue.ts';

/** Describes a setting, so that a UI can render a form field for it. */
export interface Definition {
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly default_value: string | null;
  readonly importance: string;
  readonly documentation: string;
  readonly group: string | null;
  readonly order_in_group: number;
  readonly width: string;
  readonly display_name: string;
  readonly dependents: readonly string[];
}

interface Entry {
  definition: Definition | null;
  readonly value: {
    readonly name: string;
    value: string | null;
    recommended_values: readonly string[];
    readonly errors: string[];
    readonly visible: boolean;
  };
}

/** The result of a validation: each setting with its value and its errors. */
export interface Validation {
  readonly name: string;
  readonly error_count: number;
  readonly groups: readonly string[];
  readonly configs: readonly Entry[];
}

/** For each common connector setting, its position, width and display name in a UI form. */
const FORM: Readonly<Record<string, readonly [order: number, width: string, title: string]>> = {
  name: [1, 'MEDIUM', 'Connector name'],
  'connector.class': [2, 'LONG', 'Connector class'],
  'connector.plugin.version': [3, 'MEDIUM', 'Connector version'],
  'tasks.max': [4, 'SHORT', 'Tasks max'],
  'tasks.max.enforce': [5, 'SHORT', 'Enforce tasks max'],
  'key.converter': [6, 'SHORT', 'Key converter class'],
  'key.converter.plugin.version': [7, 'SHORT', 'Key converter version'],
  'value.converter': [8, 'SHORT', 'Value converter class'],
  'value.converter.plugin.version': [9, 'SHORT', 'Value converter version'],
  'header.converter': [10, 'SHORT', 'Header converter class'],
  'header.converter.plugin.version': [11, 'SHORT', 'Header converter version'],
  transforms: [12, 'LONG', 'Transforms'],
  predicates: [13, 'LONG', 'Predicates'],
  'config.action.reload': [14, 'MEDIUM', 'Reload Action'],
  'errors.retry.timeout': [1, 'MEDIUM', 'Retry Timeout for Errors'],
  'errors.retry.delay.max.ms': [2, 'MEDIUM', 'Maximum Delay Between Retries for Errors'],
  'errors.tolerance': [3, 'SHORT', 'Error Tolerance'],
  'errors.log.enable': [4, 'SHORT', 'Log Errors'],
  'errors.log.include.messages': [5, 'SHORT', 'Log Error Details'],
  'topic.creation.groups': [1, 'LONG', 'Topic Creation Groups'],
  'exactly.once.support': [2, 'SHORT', 'Exactly once support'],
  'transaction.boundary': [3, 'SHORT', 'Transaction Boundary'],
  'transaction.boundary.interval.ms': [4, 'SHORT', 'Transaction boundary interval'],
  'offsets.storage.topic': [1, 'LONG', 'Offsets topic'],
  topics: [4, 'LONG', 'Topics'],
  'topics.regex': [4, 'LONG', 'Topics regex'],
  'errors.deadletterqueue.topic.name': [6, 'MEDIUM', 'Dead Letter Queue Topic Name'],
  'errors.deadletterqueue.topic.replication.factor': [7, 'MEDIUM', 'Dead Letter Queue Topic Replication Factor'],
  'errors.deadletterqueue.context.headers.enable': [8, 'MEDIUM', 'Enable Error Context Headers'],
};

/**
 * Returns the definitions of a plugin's settings. For a connector, they include the common settings that the worker
 * reads.
 */
export function describeSettings({ types, settings, version }: PluginDescription): Definition[] {
  const ofWorker = types.includes('source') ? sourceConfig : types.includes('sink') ? sinkConfig : {};
  const common = Object.entries<SettingDescription>(ofWorker).filter(([name]) => !Object.hasOwn(settings, name));
  return [
    ...Object.entries(settings).map(([name, described]) => describeSetting(name, described)),
    ...common.map(([name, described]) => ({
      ...describeSetting(name, described),
      ...formOf(name),
      ...(name.endsWith('.converter') && { type: 'CLASS' }),
      ...(name === 'connector.plugin.version' && { default_value: version }),
    })),
  ];
}

function describeSetting(name: string, described: SettingDescription): Definition {
  const { type, defaultText, importance, documentation, group = null } = described;
  return {
    name,
    type,
    required: defaultText === undefined,
    default_value: type === 'PASSWORD' && defaultText != null ? HIDDEN : (defaultText ?? null),
    importance,
    documentation,
    group,
    order_in_group: -1,
    width: 'NONE',
    display_name: name,
    dependents: [],
  };
}

/** Returns the position, width and display name that a common connector setting has in a UI form. */
export function formOf(name: string): Partial<Definition> {
  const [order_in_group, width, display_name] = FORM[name]!;
  return { order_in_group, width, display_name };
}

const ONLY_TYPE: Readonly<Record<string, RegExp>> = {
  INT: /^[+-]?\d+$/,
  SHORT: /^[+-]?\d+$/,
  LONG: /^[+-]?\d+$/,
  BOOLEAN: /^(true|false)$/i,
};

/** Returns a value as Java prints it after parsing, or null if it is not valid for the type. */
function normalized(type: string, given: string): string | null {
  const text = given.trim();
  if (type === 'PASSWORD') return HIDDEN;
  if (ONLY_TYPE[type]?.test(text) === false) return null;
  if (type === 'BOOLEAN') return text.toLowerCase();
  return type === 'LIST' ? text.replace(/\s*,\s*/g, ',') : text;
}

export class ValidationReport {
  readonly #stored: Properties;
  readonly #resolved: Properties;
  readonly #entries = new Map<string, Entry>();

  /**
   * `stored` is the configuration with its placeholders unresolved. The report shows the placeholders instead of the
   * resolved values.
   */
  constructor(stored: Properties, resolved: Properties) {
    this.#stored = stored;
    this.#resolved = resolved;
  }

  get errorCount(): number {
    return [...this.#entries.values()].reduce((sum, { value }) => sum + value.errors.length, 0);
  }

  /** Adds a setting to the report and validates its value. Returns true if it is valid. */
  add(name: string, declared: PluginSetting, form: Partial<Definition> = {}, recommended = declared.choices): boolean {
    const definition = { ...describeSetting(name, declared), ...form };
    const entry = this.#entryOf(name);
    const given = this.#resolved[name];
    const text = given ?? definition.default_value;
    entry.definition = definition;
    entry.value.recommended_values = recommended ?? [];
    if (given === this.#stored[name]) entry.value.value = text === null ? null : normalized(declared.type, text);
    return this.check(name, () => declared.read(name, given));
  }

  /** Adds and validates all settings of a plugin, with `prefix` before each name. Returns true if all are valid. */
  addAll(
    prefix: string,
    table: PluginSettings,
    formOf?: (name: string, index: number) => Partial<Definition>,
  ): boolean {
    const added = Object.entries(table).map(([name, declared], i) =>
      this.add(prefix + name, declared, formOf?.(name, i)),
    );
    return added.every(Boolean);
  }

  /** Runs a check, and records what it throws as an error of the setting. Returns true if it passed. */
  check(name: string, run: () => unknown): boolean {
    try {
      run();
      return true;
    } catch (error) {
      this.addError(name, messageOf(error));
      return false;
    }
  }

  /** Whether the setting's value comes from a config provider. */
  isProvided(name: string): boolean {
    return this.#stored[name] !== this.#resolved[name];
  }

  addError(name: string, message: string): void {
    const { errors } = this.#entryOf(name).value;
    if (!errors.includes(message)) errors.push(message);
  }

  /** Sets the value that the report shows for a setting. A value resolved from a placeholder is never shown. */
  show(name: string, value: string | null): void {
    const entry = this.#entryOf(name);
    if (!this.isProvided(name)) entry.value.value = value;
  }

  result(className: string, redact: (text: string) => string): Validation {
    const configs = [...this.#entries.values()].map(({ definition, value }) => {
      return {
        definition,
        value: { ...value, errors: value.errors.map((error) => this.#withoutResolvedValue(value.name, redact(error))) },
      };
    });
    const groups = [...new Set(configs.flatMap(({ definition }) => definition?.group ?? []))];
    return { name: className, error_count: this.errorCount, groups, configs };
  }

  /**
   * Replaces an error message that quotes part of a resolved placeholder. Ordinary redaction would miss a partial or
   * very short secret.
   */
  #withoutResolvedValue(name: string, error: string): string {
    const stored = this.#stored[name];
    if (stored === this.#resolved[name]) return error;
    const quotes = (separator: RegExp): boolean => {
      const words = new Set(error.toLowerCase().split(separator));
      const parts = this.#resolved[name]!.toLowerCase().split(separator);
      return parts.some((part) => part !== '' && words.has(part));
    };
    if (!quotes(/[\s,;[\]]+/) && !quotes(/[^\p{L}\p{N}]+/u)) return error;
    return `Invalid value ${stored} for configuration ${name}: The reason is hidden, because it would quote the value.`;
  }

  #entryOf(name: string): Entry {
    let entry = this.#entries.get(name);
    if (entry === undefined) {
      const value = this.isProvided(name) ? this.#stored[name]! : null;
      entry = { definition: null, value: { name, value, recommended_values: [], errors: [], visible: true } };
      this.#entries.set(name, entry);
    }
    return entry;
  }
}
