/** The command-line options that select the object store and the cluster to inspect. */
import { UsageError } from '@skarab/command-line';

export interface InspectionRequest {
  /** The path of a broker's properties. */
  readonly config: string;
  readonly bootstrapServers: string;
  readonly commandConfig: string | undefined;
}

export const inspectionOptions = {
  config: {
    value: 'FILE',
    help: "A broker's server.properties, which names the store. It may also be the first argument.",
  },
  'bootstrap-server': { value: 'HOST:PORT', help: 'The cluster whose metadata is read.' },
  'command-config': { value: 'FILE', help: "Properties of Kafka's clients, such as security.protocol." },
} as const;

/** If the first argument is not an option, returns the arguments with `--config` inserted before it. */
export function withConfigOption(args: readonly string[]): readonly string[] {
  return args[0]?.startsWith('-') === false ? ['--config', ...args] : args;
}

/** @throws UsageError */
export function parseInspectionRequest(
  values: Record<keyof typeof inspectionOptions, string | undefined>,
): InspectionRequest {
  const { config, 'bootstrap-server': bootstrapServers, 'command-config': commandConfig } = values;
  if (config === undefined) throw new UsageError("name a broker's server.properties");
  if (bootstrapServers === undefined) throw new UsageError('name the cluster with --bootstrap-server');
  return { config, bootstrapServers, commandConfig };
}
