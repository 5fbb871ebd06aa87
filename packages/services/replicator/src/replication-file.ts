/** Resolves the config provider placeholders in `mm2.properties`, for the whole file or for each flow. */
import type { Clock, Logger, Random } from '@skarab/base';
import { type ConfigProviderFactory, kafkaProviders, withResolvedVariables } from '@skarab/config';
import type { Properties } from '@skarab/connector';
import type { ServiceEnvironment } from '@skarab/service';
import { type Flow, parseFlows, withFlowProviders } from './core/flows.ts';

export interface FileOptions {
  /** The properties of `mm2.properties`, with their placeholders. */
  readonly properties: Properties;
  /** The aliases of the target clusters whose flows this process runs. Default: all. */
  readonly targets?: readonly string[] | undefined;
  /**
   * Creates the config providers that resolve placeholders. Default: Kafka's file, directory and environment providers.
   */
  readonly providers?: ConfigProviderFactory | undefined;
  /** Options for all Kafka clients, such as the simulator's dialer. Default: `clock` and `random`. */
  readonly clients?: ServiceEnvironment['clients'] | undefined;
  /** Receives the log messages. Default: no logs. */
  readonly logger?: Logger | undefined;
  /** The source of time and timers. Default: the system's clock. */
  readonly clock?: Clock | undefined;
  /** The source of randomness. Default: the system's. */
  readonly random?: Random | undefined;
}

export const clientsOf = ({ clients, clock, random }: FileOptions): ServiceEnvironment['clients'] => ({
  clock,
  random,
  ...clients,
});

export const providersOf = ({ providers }: FileOptions): ConfigProviderFactory =>
  providers ?? kafkaProviders(process.env);

/**
 * Calls `use` with the file's placeholders resolved.
 *
 * @throws ConfigError, which never quotes a resolved value.
 */
export function withResolvedFile<Result>(options: FileOptions, use: (file: Properties) => Result): Result {
  const unresolved = new Map(Object.entries(options.properties));
  return withResolvedVariables(unresolved, providersOf(options), (resolved) => use(Object.fromEntries(resolved)));
}

/**
 * Calls `use` for each flow. `use` gets two versions of the file: one with the placeholders resolved by that flow's
 * config providers, and one unresolved.
 *
 * @throws the errors of `withResolvedFile`.
 */
export function mapFlows<Result>(
  options: FileOptions,
  use: (flow: Flow, resolved: Properties, unresolved: Properties) => Result,
): Result[] {
  return withResolvedFile(options, (file) => parseFlows(file, options.targets)).map((flow) => {
    const properties = withFlowProviders(options.properties, flow);
    return withResolvedFile({ ...options, properties }, (resolved) => use(flow, resolved, properties));
  });
}
