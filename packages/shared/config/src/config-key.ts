/**
 * The definition of a configuration, and of its validator.
 *
 * The definitions in `generated/` use these types; `config-def.ts` and `validator.ts` parse and validate values with
 * them.
 * Source: Kafka's ConfigDef.ConfigKey.
 */

export type ConfigType = 'BOOLEAN' | 'STRING' | 'INT' | 'SHORT' | 'LONG' | 'DOUBLE' | 'LIST' | 'CLASS' | 'PASSWORD';

/** Whether and at which level a broker configuration can be changed while the broker runs. */
export type UpdateMode = 'read-only' | 'per-broker' | 'cluster-wide';

/**
 * The rule for a parsed value. `text` is Kafka's description of the valid values. Bounds are text, as printed in error
 * messages.
 */
export type Validator = { readonly text: string } & (
  | { readonly kind: 'range'; readonly min: string | null; readonly max: string | null }
  | { readonly kind: 'rangeOr'; readonly min: number; readonly max: number; readonly or: number }
  | { readonly kind: 'in'; readonly values: readonly string[] }
  | { readonly kind: 'inIgnoringCase'; readonly values: readonly string[] }
  | {
      readonly kind: 'list';
      readonly values: readonly string[];
      readonly emptyAllowed: boolean;
      readonly nullAllowed: boolean;
    }
  | { readonly kind: 'nonEmpty' }
  | { readonly kind: 'nonNull' }
  | { readonly kind: 'throttledReplicas' }
  | { readonly kind: 'quorumVoters' }
  | { readonly kind: 'quorumBootstrapServers' }
  | { readonly kind: 'shareAutoOffsetReset' }
);

/** A broker configuration whose value, multiplied by `multiplier`, is used if the configuration itself is not set. */
export interface ConfigSynonym {
  readonly name: string;
  readonly multiplier: number;
}

export interface ConfigKey {
  readonly name: string;
  readonly type: ConfigType;
  /** The default as a string. Null means that the default is null or, if `required`, that there is none. */
  readonly default: string | null;
  readonly required: boolean;
  readonly validator: Validator | null;
  readonly importance: 'HIGH' | 'MEDIUM' | 'LOW';
  /** An internal configuration is not documented, and DescribeConfigs returns it only if it is set. */
  readonly internal: boolean;
  /** The value of a sensitive configuration is never shown. */
  readonly sensitive: boolean;
  readonly updateMode: UpdateMode;
  /**
   * The broker configurations that provide this configuration's value, in order of precedence. The list is empty if
   * there are no synonyms. For a broker configuration that has synonyms, the list also includes its own name.
   */
  readonly synonyms: readonly ConfigSynonym[];
}

/** The part of a definition that says how a value is parsed and validated. */
export type ValueRule = Pick<ConfigKey, 'name' | 'type' | 'validator'>;
