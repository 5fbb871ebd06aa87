/** One Kafka cluster of the console, with its schema registry, Kafka Connect and rebalancer. */
import { setMaxListeners } from 'node:events';
import { ConfigError } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import type { OptionsOf, SettingsOf } from '@skarab/config/settings';
import { ANONYMOUS_CALLER, type Caller } from '@skarab/http';
import { JsonCodec, type ProtoFiles, SchemaRegistry } from '@skarab/serde';
import type { ServiceContext } from '@skarab/service';
import { type CallerClient, CallerClients, type CallerClientsOptions } from '@skarab/service/callers';
import type { ClusterSummary } from '../api/common.ts';
import { Masks } from '../core/masks.ts';
import type { clusterSettings, consoleSettings } from '../server/console-settings.ts';
import { ClusterView } from './cluster-view.ts';
import { loadProtoFiles } from './proto-directory.ts';
import { RestService, splitCredentials } from './rest-service.ts';
import { Sampler } from './sampler.ts';

export interface ClusterOptions extends Omit<OptionsOf<typeof clusterSettings>, 'bootstrapServers'> {
  readonly kafka: Kafka;
  /** Makes this cluster read-only even if the console is not. Default: false. */
  readonly isReadOnly?: boolean | undefined;
  /** Masking rules for this cluster, in addition to the console-wide ones. Default: none. */
  readonly masks?: readonly string[] | undefined;
}

type ConsoleSettings = SettingsOf<typeof consoleSettings>;
type LoginMethod = ConsoleSettings['login'];

/** How long offsets are sampled after the last request, with the console's own credentials. */
const OWN_LINGER_MS = 3_600_000;
/** The same with a user's credentials. It must end well before `CallerClients` closes the user's idle clients. */
const USER_LINGER_MS = 60_000;

export class Cluster {
  readonly name: string;
  readonly registry: { readonly client: SchemaRegistry; readonly codec: JsonCodec } | undefined;
  readonly protoFiles: ProtoFiles | undefined;
  readonly connect: RestService | undefined;
  readonly rebalancer: RestService | undefined;
  readonly options: ClusterOptions;
  readonly isReadOnly: boolean;
  readonly masks: Masks;
  readonly #context: ServiceContext;
  readonly #callers: CallerClients;
  readonly #settings: ConsoleSettings;
  readonly #views = new WeakMap<CallerClient, { readonly view: ClusterView; readonly sampler: Sampler }>();
  readonly #closed = new AbortController();

  /**
   * @throws ConfigError if a masking rule is invalid.
   * @throws ConfigError if `user.mechanism` does not suit the login method.
   */
  constructor(options: ClusterOptions, settings: ConsoleSettings, context: ServiceContext) {
    const { login, isReadOnly, masks } = settings;
    const { name = 'kafka', kafka, registryUrl, connectUrl, rebalancerUrl } = options;
    const client =
      registryUrl === undefined
        ? undefined
        : new SchemaRegistry({ ...splitCredentials(registryUrl), timeoutMs: 5000, retries: 0 });
    this.name = name;
    this.options = options;
    this.isReadOnly = isReadOnly || options.isReadOnly === true;
    this.masks = new Masks([...masks, ...(options.masks ?? [])]);

    this.registry = client && { client, codec: new JsonCodec(client, { isPlain: true }) };
    this.protoFiles = options.protobufDirectory === undefined ? undefined : loadProtoFiles(options.protobufDirectory);
    this.connect = connectUrl === undefined ? undefined : new RestService('Kafka Connect', connectUrl);
    this.rebalancer = rebalancerUrl === undefined ? undefined : new RestService('The rebalancer', rebalancerUrl);
    this.#context = context;
    this.#settings = settings;
    // The sampler of each user waits for this signal.
    setMaxListeners(0, this.#closed.signal);
    this.#callers = new CallerClients({
      ...context,
      ...resolveUserAuthentication(name, login, options.userMechanism),
      cluster: { kafka, producers: kafka, admins: kafka },
    });
  }

  get summary(): ClusterSummary {
    const { name, registry, connect, rebalancer } = this;
    return {
      name,
      isProduction: this.options.isProduction ?? false,
      hasRegistry: !!registry,
      hasConnect: !!connect,
      hasRebalancer: !!rebalancer,
      isReadOnly: this.isReadOnly,
    };
  }

  /**
   * Returns the cluster as this caller sees it, through the caller's own Kafka clients, and keeps sampling its
   * offsets.
   *
   * @throws HttpError 503 if too many users are logged in.
   * @throws HttpError 403, 503 if the caller's delegation token cannot be created.
   */
  async viewOf(caller: Caller): Promise<ClusterView> {
    await this.#callers.prepare(caller);
    const client = this.#callers.of(this.options.userMechanism === 'NONE' ? ANONYMOUS_CALLER : caller);
    const { view, sampler } = this.#views.get(client) ?? this.#addView(client);
    sampler.keepGoing();
    return view;
  }

  #addView(client: CallerClient) {
    const { clock, logger } = this.#context;
    const { lagWarningMs, sampleIntervalMs: intervalMs } = this.#settings;
    const view = new ClusterView(client, clock, lagWarningMs, this.#closed.signal);
    const lingerMs = client === this.#callers.of(ANONYMOUS_CALLER) ? OWN_LINGER_MS : USER_LINGER_MS;
    const entry = { view, sampler: new Sampler(view, { intervalMs, lingerMs, logger }) };
    this.#views.set(client, entry);
    return entry;
  }

  close(): Promise<void> {
    this.#closed.abort();
    this.connect?.close();
    this.rebalancer?.close();
    return this.#callers.close();
  }
}

/**
 * Determines how a user's identity is passed on to Kafka. An unsuitable `user.mechanism` is an error, because silently
 * giving every user the console's own permissions would be worse than having no login.
 */
function resolveUserAuthentication(
  name: string,
  login: LoginMethod,
  mechanism: ClusterOptions['userMechanism'],
): Pick<CallerClientsOptions, 'passwordMechanism' | 'passesTokens' | 'tokenMechanism'> {
  const none = { passwordMechanism: undefined, passesTokens: false };
  if (mechanism === 'NONE' || (login === 'NONE' && mechanism === undefined)) return none;
  if (login === 'KAFKA' && mechanism !== undefined && mechanism !== 'OAUTHBEARER')
    return { ...none, passwordMechanism: mechanism };
  if (login === 'OIDC' && mechanism === 'OAUTHBEARER') return { ...none, passesTokens: true };
  if (login === 'OIDC' && (mechanism === 'SCRAM-SHA-256' || mechanism === 'SCRAM-SHA-512'))
    return { ...none, tokenMechanism: mechanism };

  const allowed = {
    NONE: 'NONE',
    KAFKA: 'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or NONE',
    OIDC: 'OAUTHBEARER, SCRAM-SHA-256, SCRAM-SHA-512 or NONE',
  };
  const text = `With login.method=${login}, the cluster ${name} needs user.mechanism set to ${allowed[login]}`;
  throw new ConfigError('user.mechanism', mechanism ?? null, '', text);
}
