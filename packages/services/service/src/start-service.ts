/**
 * Starts any service from properties. The command line, `skarab dev` and @skarab/testing all start services in this
 * way. This file imports only types.
 */
import type { Logger } from '@skarab/base';
import type { KafkaOptions } from '@skarab/client';
import type { HttpEnvironment } from '@skarab/http';
import type { PropertyCatalogue } from './property-catalogue.ts';
import type { Service, ServiceKind, ServiceOptions } from './service.ts';

type Properties = ReadonlyMap<string, string>;

/**
 * Describes a service to the programs that can run it, without loading the service's code. A definition's file must
 * import only types, so that loading it is cheap.
 */
export interface ServiceDefinition extends ServiceKind {
  /** The `skarab` subcommand, and the option of `skarab dev`, such as `schema-registry`. */
  readonly name: string;
  /** The service's name in traces, unless the environment sets another one. */
  readonly traceName: string;
  /** The command's help: a one-line summary for the list of commands, paragraphs, and examples. */
  readonly help: {
    readonly summary: string;
    readonly description: readonly string[];
    readonly examples: readonly string[];
  };
  /** The command's own options, by name. Each sets a property. */
  readonly options: Readonly<
    Record<string, { readonly value: string; readonly help: string; readonly property: string }>
  >;
  /**
   * The usage text for the arguments that may follow the property file. If it is not set, the command takes no
   * arguments, and the file is given with `--config`.
   */
  readonly operands?: string;
  /** The property with the addresses of the Kafka cluster. */
  readonly bootstrapProperty: string;
  /**
   * Whether the `config.providers*` properties are passed to the service. Otherwise they are only used to resolve
   * variables in its file. Default: false.
   */
  readonly usesProviders?: boolean;
  /** The environment variable in which `skarab dev` passes the service's URL to a command. */
  readonly urlVariable: string;
  /** The property in which `skarab dev` passes the service's URL to the services that start after it. */
  readonly urlProperty?: string;
  /**
   * Whether `skarab dev` includes the service by default. This does not apply when `skarab dev` runs a command. A
   * service that is included by default loads its code on its first request. Default: false.
   */
  readonly isAlwaysInDev?: boolean;
  /** The properties that differ from their defaults in `skarab dev`. */
  readonly devProperties?: Readonly<Record<string, string>>;
}

/**
 * A definition with a function that imports its code, such as
 * `{ ...gatewayService, load: () => import('@skarab/gateway') }`.
 */
export interface LoadableService extends ServiceDefinition {
  load(): Promise<{ readonly serviceCode: ServiceCode }>;
}

/** What a service needs from its process to convert properties into options. */
export interface ServiceEnvironment extends HttpEnvironment {
  /** The dependencies of the service's Kafka clients, to pass to `Kafka.fromProperties`. */
  readonly clients: Pick<KafkaOptions, 'dialer' | 'clock' | 'random' | 'tracing'>;
  /** The arguments of the command after its property file. Default: none. */
  readonly operands?: readonly string[];
}

/** The code of a service, which its package exports as `serviceCode`. */
export interface ServiceCode<Options extends ServiceOptions = ServiceOptions> {
  readonly catalogue: PropertyCatalogue;
  /**
   * Converts properties into the options of `start`, and reads the files that they name.
   *
   * @throws ConfigError
   */
  optionsOf(properties: Properties, environment: ServiceEnvironment): Options;
  start(options: Options): Promise<Service>;
}

/** The inputs with which a program starts a service. Options that are set here override all properties. */
export interface ServiceLaunch extends Omit<ServiceOptions, 'kafka' | 'http' | 'clock' | 'logger'> {
  readonly clock: HttpEnvironment['clock'];
  readonly logger: Logger;
  /** The properties from the service's property file. Default: none. */
  readonly file?: Properties;
  /** The environment variables, which override the file. Default: none. */
  readonly env?: HttpEnvironment['env'];
  /** Properties that override both the file and the environment variables. Default: none. */
  readonly overrides?: Properties;
  /** The addresses of the Kafka cluster, which override the service's property for them. */
  readonly bootstrapServers?: string | undefined;
  readonly clients?: ServiceEnvironment['clients'];
  readonly operands?: readonly string[];
}

/**
 * Loads a service and starts it. It logs a warning for each property that has no effect.
 *
 * @throws ConfigError
 * @throws the errors of the service's start.
 */
export async function startService(definition: LoadableService, launch: ServiceLaunch): Promise<Service> {
  const { file = [], env = {}, overrides = [], bootstrapServers, clients = {}, operands = [], ...given } = launch;
  const { clock, logger } = given;
  const { serviceCode: code } = await definition.load();
  const properties = new Map([...file, ...code.catalogue.variablesIn(env), ...overrides]);
  if (bootstrapServers !== undefined) properties.set(definition.bootstrapProperty, bootstrapServers);
  const options = code.optionsOf(properties, { env, clock, logger, clients, operands });
  for (const name of code.catalogue.ignoredIn(properties)) logger.warn({ name }, `${name} has no effect`);
  logger.info({ cluster: properties.get(definition.bootstrapProperty) }, `Starting the ${definition.title}`);
  return code.start({ ...options, ...given });
}
