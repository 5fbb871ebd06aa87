/**
 * Describes and alters BROKER_LOGGER resources (KIP-412). Each logger of this process appears as a configuration whose
 * value is its log level.
 *
 * Changed levels take effect immediately and last until the process exits.
 * Source: kafka.server.logger.RuntimeLoggerManager, LoggingController.
 */
import { LOGGER_LEVELS, type LoggerLevel, type LogLevels, ROOT_LOGGER } from '@skarab/base';
import { ConfigSource, type DescribedConfig } from '@skarab/config';
import { ErrorCode } from '@skarab/protocol';
import {
  type Alteration,
  AlterationKind,
  type AlterationOutcome,
  type ResourceAlteration,
} from './alteration-check.ts';

/**
 * Describes the named loggers, or all loggers if `names` is null. The documentation field of a logger is always an
 * empty string, never null.
 */
export function describeLoggers(levels: LogLevels, names: readonly string[] | null): DescribedConfig[] {
  return levels
    .names()
    .filter((name) => names === null || names.includes(name))
    .map((name) => ({
      name,
      value: levels.levelOf(name),
      readOnly: false,
      configSource: ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG,
      isSensitive: false,
      synonyms: [],
      configType: 0,
      documentation: '',
    }));
}

interface LoggerAlterationDependencies {
  readonly nodeId: number;
  readonly levels: LogLevels;
  readonly mayAlter: () => boolean;
  readonly validateOnly: boolean;
}

/** Applies the logger level changes of a resource. If any change is invalid, no level is changed. */
export function alterLoggerLevels(deps: LoggerAlterationDependencies, resource: ResourceAlteration): AlterationOutcome {
  const { nodeId, levels, mayAlter, validateOnly } = deps;
  if (!mayAlter()) return reject(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'Cluster authorization failed.');
  const { resourceName } = resource;
  if (!/^[+-]?\d+$/.test(resourceName)) return invalid(`Node id must be an integer, but it is: ${resourceName}`);
  if (Number(resourceName) !== nodeId)
    return invalid(`Unexpected node id. Expected ${nodeId}, but received ${Number(resourceName)}`);
  for (const alteration of resource.configs) {
    const rejection = validateAlteration(levels, alteration);
    if (rejection !== undefined) return rejection;
  }
  if (!validateOnly)
    for (const { name, value, configOperation } of resource.configs)
      levels.set(name, configOperation === AlterationKind.SET ? (value as LoggerLevel) : undefined);
  return { errorCode: ErrorCode.NONE, errorMessage: null };
}

function validateAlteration(
  levels: LogLevels,
  { name, value, configOperation }: Alteration,
): AlterationOutcome | undefined {
  switch (configOperation) {
    case AlterationKind.SET:
      if (!levels.has(name)) return unknown(name);
      if ((LOGGER_LEVELS as readonly (string | null)[]).includes(value)) return undefined;
      return reject(
        ErrorCode.INVALID_CONFIG,
        `Cannot set the log level of ${name} to ${value} as it is not a supported log level. ` +
          `Valid log levels are ${[...LOGGER_LEVELS].sort().join(', ')}`,
      );
    case AlterationKind.DELETE:
      if (!levels.has(name)) return unknown(name);
      return name === ROOT_LOGGER
        ? invalid(`Removing the log level of the ${ROOT_LOGGER} logger is not allowed`)
        : undefined;
    case AlterationKind.APPEND:
      return invalid('APPEND operation is not allowed for the BROKER_LOGGER resource');
    case AlterationKind.SUBTRACT:
      return invalid('SUBTRACT operation is not allowed for the BROKER_LOGGER resource');
    default:
      return invalid(`Unknown operation type ${configOperation} is not allowed for the BROKER_LOGGER resource`);
  }
}

function reject(errorCode: ErrorCode, errorMessage: string): AlterationOutcome {
  return { errorCode, errorMessage };
}

const invalid = (text: string): AlterationOutcome => reject(ErrorCode.INVALID_REQUEST, text);
const unknown = (name: string): AlterationOutcome => reject(ErrorCode.INVALID_CONFIG, `Logger ${name} does not exist!`);
