/** An `mm2.properties` file with its flows. */
import { type ConfigProviderFactory, kafkaProviders, withResolvedVariables } from '@skarab/config';
import type { Properties } from '@skarab/connector';

export interface FileOptions {
  /** The properties of `mm2.properties`, with their placeholders. */
  readonly properties: Properties;
  /** The aliases of the clusters to write to. Default: all. */
  readonly targets?: readonly string[] | undefined;
  /** Creates the providers of placeholders. Default: Kafka's three, with the variables of this process. */
  readonly providers?: ConfigProviderFactory | undefined;
}

export const providersOf = ({ providers }: FileOptions): ConfigProviderFactory =>
  providers ?? kafkaProviders(process.env);

/** Calls `use` with the placeholders replaced. Errors: ConfigError, which never quotes what a provider has returned. */
export function withResolvedFile<Result>(options: FileOptions, use: (file: Properties) => Result): Result {
  const unresolved = new Map(Object.entries(options.properties));
  return withResolvedVariables(unresolved, providersOf(options), (resolved) => use(Object.fromEntries(resolved)));
}
