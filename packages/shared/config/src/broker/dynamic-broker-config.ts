/**
 * A broker's configuration in three layers: the properties file, the dynamic cluster-wide defaults, and the dynamic
 * overrides of this broker.
 *
 * The broker owns one instance. Metadata records of the resource type BROKER replace a layer, and listeners are
 * notified of changes. The current configuration is always valid, and stays as it is if a layer cannot be applied.
 *
 * The limits on how far one update may change a value are checked only in `validate`. They are not checked when stored
 * configurations are applied, because those were validated earlier or were set before this broker started.
 *
 * Source: DynamicBrokerConfig.
 */
import { ConfigError } from '@skarab/base';
import { type ConfigProblem, catchConfigProblem, invalidRequest } from '../config-problem.ts';
import { formatValue } from '../config-value.ts';
import { type ConfigProviderFactory, withResolvedVariables } from '../config-variables.ts';
import { BrokerConfig } from './broker-config.ts';
import { brokerConfigType, synonymsOf } from './broker-synonyms.ts';
import { clampDynamicConfigs } from './clamp-dynamic-configs.ts';
import { inertAmong, inertWarning } from './inert-broker-configs.ts';
import { ruleError } from './requirement.ts';
import { checkAlteredRestrictions } from './restricting-configs.ts';
import { applicableConfigs, checkDynamicConfigs, dropStaleCordons } from './validate-dynamic.ts';
import { reconfigurationFault, reconfigurationMessage } from './validate-reconfiguration.ts';

type Configs = ReadonlyMap<string, string>;

/** Matches the broker configurations that decide which records are deleted. */
const RETENTION = /^log\.(retention\.|cleanup\.policy|cleaner\.(delete\.retention|min\.compaction\.lag))/;

/** A change from one configuration to another. */
export interface BrokerConfigChange {
  readonly previous: BrokerConfig;
  readonly current: BrokerConfig;
  /** The names of the configurations that changed. A per-listener override appears with its listener prefix. */
  readonly changed: ReadonlySet<string>;
}

/** The result of replacing a layer. */
export interface LayerUpdate {
  readonly changed: ReadonlySet<string>;
  /** Warnings to log. They say which values were ignored or clamped, or why the layer was not applied. */
  readonly warnings: readonly string[];
}

export class DynamicBrokerConfig {
  /** The properties file. */
  readonly staticConfigs: Configs;
  #clusterConfigs: Configs = new Map();
  #brokerConfigs: Configs = new Map();
  #current: BrokerConfig;
  /**
   * The names of the retention configurations that could not be applied, keyed by the cause:
   * - true: this broker's layer could not be read.
   * - false: the cluster-wide layer could not be read.
   * - 'merged': the combination of the layers is invalid.
   */
  readonly #unapplied = new Map<boolean | 'merged', readonly string[]>();
  readonly #providerFor: ConfigProviderFactory;
  /**
   * The prefixes of configurations that cannot be set dynamically. Tiered storage reads its settings only at startup.
   * If a client could set them, it could break the next startup, or redirect records to its own object store.
   */
  readonly #fixedPrefixes: readonly string[];
  readonly #listeners = new Set<(change: BrokerConfigChange) => void>();
  #check: (next: BrokerConfig) => string | undefined = () => undefined;

  /** `config` is the properties file. `providerFor` resolves variables in dynamic values (`config-variables.ts`). */
  constructor(config: BrokerConfig, providerFor: ConfigProviderFactory = () => undefined) {
    this.#providerFor = providerFor;
    this.#fixedPrefixes = [...config.tieringPrefixes, 'rsm.config.'];
    this.#current = config;
    this.staticConfigs = config.originals;
  }

  /** The current configuration. */
  get current(): BrokerConfig {
    return this.#current;
  }

  /**
   * False while a layer that changes retention cannot be applied, for example because a config provider fails. The
   * current configuration may then delete records that the operator wants to keep.
   */
  get isRetentionKnown(): boolean {
    return this.#unappliedNames.length === 0;
  }

  get #unappliedNames(): string[] {
    return [...this.#unapplied.values()].flat();
  }

  /** The applied dynamic defaults of the cluster. */
  get clusterConfigs(): Configs {
    return this.#clusterConfigs;
  }

  /** The applied dynamic overrides of this broker. */
  get brokerConfigs(): Configs {
    return this.#brokerConfigs;
  }

  /** Calls `listener` after each change. Returns a function that removes it. */
  onChange(listener: (change: BrokerConfigChange) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Adds a validation of dynamic updates. `check` returns Kafka's error message if the node cannot apply the new
   * configuration, for example because of its certificates.
   */
  checkWith(check: (next: BrokerConfig) => string | undefined): void {
    this.#check = check;
  }

  /**
   * Replaces the cluster-wide defaults. `configs` are the stored configurations of the BROKER resource with the empty
   * name.
   */
  updateCluster(configs: Configs): LayerUpdate {
    return this.#replace(configs, false);
  }

  /** Replaces the overrides of this broker with the stored configurations of its BROKER resource. */
  updateBroker(configs: Configs): LayerUpdate {
    return this.#replace(configs, true);
  }

  /** Checks whether a layer can be replaced with `configs`. Returns the problem, or undefined if it can. */
  validate(configs: Configs, perBroker: boolean): ConfigProblem | undefined {
    const check = (next: BrokerConfig): void => {
      const fault = this.#check(next) ?? reconfigurationFault(this.#current, next);
      if (fault !== undefined) throw ruleError('', reconfigurationMessage(fault));
    };
    return catchConfigProblem(() => this.#tryLayer(configs, perBroker, check), invalidRequest);
  }

  /**
   * Returns a problem if one of `names` is meant to restrict access but would have no effect. `names` are the
   * configurations that an update sets, and `configs` is the resulting layer, which must be valid.
   */
  validateRestrictions(configs: Configs, perBroker: boolean, names: readonly string[]): ConfigProblem | undefined {
    return catchConfigProblem(() =>
      this.#tryLayer(configs, perBroker, (next) => checkAlteredRestrictions(next, names, perBroker)),
    );
  }

  /**
   * Calls `check` with the configuration that would result from applying a new layer.
   *
   * @throws ConfigError
   */
  #tryLayer(configs: Configs, perBroker: boolean, check: (next: BrokerConfig) => void): void {
    withResolvedVariables(configs, this.#providerFor, (resolved) => {
      checkDynamicConfigs(resolved, perBroker, this.#fixedPrefixes);
      const layers = perBroker ? [this.#clusterConfigs, resolved] : [resolved, this.#brokerConfigs];
      withResolvedVariables(this.#merge(layers), this.#providerFor, (merged) =>
        check(BrokerConfig.fromProperties(merged)),
      );
    });
  }

  /**
   * Replaces one dynamic layer. The new layer is stored whenever it can be read, even if it makes the combined
   * configuration invalid. A later change of the other dynamic layer may make the combination valid.
   */
  #replace(configs: Configs, perBroker: boolean): LayerUpdate {
    const replaced = perBroker ? this.#brokerConfigs : this.#clusterConfigs;
    const wasUnapplied = this.#unappliedNames;
    if (replaced.size === 0 && configs.size === 0 && wasUnapplied.length === 0)
      return { changed: new Set(), warnings: [] };

    const warnings: string[] = [];
    const previous = this.#current;

    const apply = (resolved: Configs): void => {
      const { applied, ignored } = applicableConfigs(resolved, perBroker, this.#fixedPrefixes);
      warnings.push(...ignored, ...inertAmong(applied.keys()).map(inertWarning));
      warnings.push(...dropStaleCordons(applied, previous.logDirs));
      if (perBroker) this.#brokerConfigs = applied;
      else this.#clusterConfigs = applied;
      this.#unapplied.delete(perBroker);
      this.#unapplied.set('merged', retentionIn(this.#clusterConfigs, this.#brokerConfigs));
      const merged = this.#merge([this.#clusterConfigs, this.#brokerConfigs]);
      warnings.push(...clampDynamicConfigs(merged));
      // Dynamic values can also refer to the config providers that the properties file defines.
      this.#current = withResolvedVariables(merged, this.#providerFor, BrokerConfig.fromProperties);
      this.#unapplied.delete('merged');
    };

    this.#unapplied.set(perBroker, retentionIn(replaced, configs));
    try {
      withResolvedVariables(configs, this.#providerFor, apply);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      const effect = this.isRetentionKnown ? '' : '. Retention and compaction are suspended until that is fixed';
      warnings.push(`Dynamic configs could not be applied: ${error.message}${effect}`);
    }

    const changed = changedNames(previous, this.#current).union(new Set([...wasUnapplied, ...this.#unappliedNames]));
    if (changed.size > 0) this.#notify({ previous, current: this.#current, changed });
    return { changed, warnings };
  }

  /**
   * Returns the configurations of the properties file with the dynamic layers applied. A configuration that a layer
   * sets also overrides its synonyms in lower layers.
   */
  #merge(layers: readonly Configs[]): Map<string, string> {
    const merged = new Map(this.staticConfigs);
    for (const [name, value] of layers.flatMap((layer) => [...layer])) {
      for (const synonym of synonymsOf(name)) merged.delete(synonym);
      merged.set(name, value);
    }
    return merged;
  }

  #notify(change: BrokerConfigChange): void {
    for (const listener of this.#listeners) listener(change);
  }
}

function retentionIn(...layers: readonly Configs[]): string[] {
  return layers.flatMap((layer) => [...layer.keys()]).filter((name) => RETENTION.test(name));
}

function changedNames(previous: BrokerConfig, current: BrokerConfig): Set<string> {
  const changed = new Set<string>();
  for (const [name, value] of current.values.entries()) {
    const type = brokerConfigType(name) ?? 'STRING';
    if (formatValue(value, type) !== formatValue(previous.values.raw(name), type)) changed.add(name);
  }
  const overrides = new Set([...previous.originals.keys(), ...current.originals.keys()].filter(isOverride));
  for (const name of overrides) {
    if (previous.originals.get(name) !== current.originals.get(name)) changed.add(name);
  }
  return changed;
}

function isOverride(name: string): boolean {
  return name.startsWith('listener.name.');
}
