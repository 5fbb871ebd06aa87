/** Copies the configurations and ACLs of source topics to their remote topics. */
import type { Admin, ConfigChange, ConfigEntry } from '@skarab/client';
import { collectResults, hasCode, type MirrorContext, warn } from '../clients.ts';
import { createFilter, createReplicationPolicy, createTopicClassifier } from '../core/selection.ts';
import type { sourceSettings } from '../core/settings.ts';
import { type ConfigRules, configChange, initialConfigs, missingAcls } from '../core/topic-plan.ts';

type Context = MirrorContext<typeof sourceSettings>;

/** All methods throw the errors of Kafka. They leave out a topic whose configuration cannot be read. */
export class ConfigSync {
  readonly #context: Context;
  readonly #source: Admin;
  readonly #target: Admin;
  readonly #rules: ConfigRules;

  constructor(context: Context, source: Admin, target: Admin) {
    const { settings } = context;
    this.#context = context;
    this.#source = source;
    this.#target = target;
    this.#rules = {
      isExcluded: createFilter(settings['config.properties.exclude']),
      usesSourceDefaults: settings['use.defaults.from'] === 'source',
    };
  }

  /** Returns the configurations with which the copies of these source topics are created, by source topic. */
  async initialOf(topics: readonly string[]): Promise<Map<string, Record<string, string>>> {
    const originals = await this.#fetch(this.#source, topics);
    return new Map(Array.from(originals, ([topic, configs]) => [topic, initialConfigs(configs, this.#rules)]));
  }

  /** Returns the changes that the copies of these source topics need. */
  async changesOf(topics: readonly string[]): Promise<ConfigChange[]> {
    const policy = createReplicationPolicy(this.#context.settings);
    const originals = await this.#fetch(this.#source, topics);
    const copies = await this.#fetch(
      this.#target,
      topics.map((topic) => policy.remote(topic)),
    );
    return [...originals].flatMap(([topic, configs]) => {
      const name = policy.remote(topic);
      const change = configChange(configs, copies.get(name) ?? [], this.#rules);
      return change === undefined ? [] : [{ type: 'TOPIC' as const, name, ...change }];
    });
  }

  async apply(changes: readonly ConfigChange[]): Promise<void> {
    const { signal, logger } = this.#context;
    if (changes.length === 0) return;
    await this.#target.alterConfigs(changes, { signal });
    logger.info({ topics: changes.map(({ name }) => name) }, 'changed the configurations of remote topics');
  }

  /** Creates the ACLs that the remote topics lack. A source cluster without an authorizer counts as having no ACLs. */
  async syncAcls(): Promise<void> {
    const { settings, signal, logger } = this.#context;
    const policy = createReplicationPolicy(settings);
    const classify = createTopicClassifier(settings);
    const filter = { resourceType: 'TOPIC', patternType: 'LITERAL', signal } as const;
    const originals = await this.#source.describeAcls(filter).catch((error: unknown) => {
      if (hasCode(error, 'SECURITY_DISABLED')) return [];
      throw error;
    });
    const remoteOf = (topic: string) => (classify(topic) === 'copied' ? policy.remote(topic) : undefined);
    if (missingAcls(originals, [], remoteOf).length === 0) return;

    const missing = missingAcls(originals, await this.#target.describeAcls(filter), remoteOf);
    if (missing.length === 0) return;
    await this.#target.createAcls(missing, { signal });
    logger.info({ count: missing.length }, 'synced ACLs');
  }

  async #fetch(admin: Admin, topics: readonly string[]): Promise<Map<string, readonly ConfigEntry[]>> {
    const resources = topics.map((name) => ({ type: 'TOPIC' as const, name }));
    const found = await collectResults(admin.describeConfigs(resources, { signal: this.#context.signal }), (error) =>
      warn(this.#context, 'cannot read the configuration of a topic', error),
    );
    return new Map(found.map(({ name, configs }) => [name, configs]));
  }
}
