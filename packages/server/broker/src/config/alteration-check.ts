/**
 * Validates configuration alterations on a broker before they are forwarded to the controller.
 *
 * The controller cannot tell whether this broker can run with its own new configuration, so the broker tries it here.
 * Source: kafka.server.ConfigAdminManager.preprocess.
 */
import {
  brokerConfigDef,
  type ConfigProblem,
  ConfigResourceType,
  type DynamicBrokerConfig,
  validateRestrictionNames,
} from '@skarab/config';
import { ErrorCode } from '@skarab/protocol';

/** Operations of an alteration (KIP-339). */
export const AlterationKind = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

export interface Alteration {
  readonly name: string;
  readonly value: string | null;
  /** One of `AlterationKind`. Legacy alterations are translated to SET by `setAlterations`. */
  readonly configOperation: number;
}

/** All the configuration changes that a request makes to one resource. */
export interface ResourceAlteration {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly Alteration[];
}

/**
 * The result of an alteration that this node decides without the controller: an error code with a message, or NONE for
 * success.
 */
export interface AlterationOutcome {
  readonly errorCode: ErrorCode;
  readonly errorMessage: string | null;
}

export interface AlterationCheckDependencies {
  readonly nodeId: number;
  /**
   * True on a controller's listener. A controller accepts changes to the configuration of any broker, because that
   * broker has validated the change before forwarding it.
   */
  readonly isController?: boolean;
  readonly broker: DynamicBrokerConfig;
  /**
   * Returns the stored configuration of a BROKER resource. The result is empty for legacy alterations, because they
   * replace the whole configuration.
   */
  readonly stored: (resourceName: string) => ReadonlyMap<string, string>;
  /** Alters logger levels immediately. Not set if this node does not allow altering them. */
  readonly alterLoggers?: (resource: ResourceAlteration) => AlterationOutcome;
}

/** The dependencies for checking one request. */
export interface AlterationCheck extends AlterationCheckDependencies {
  /** Whether the client may alter the configuration of the cluster. */
  readonly mayAlterCluster: () => boolean;
}

/** Translates a legacy alteration, which replaces the whole configuration, to a list of SETs. */
export function setAlterations(resource: {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly { readonly name: string; readonly value: string | null }[];
}): ResourceAlteration {
  return {
    ...resource,
    configs: resource.configs.map(({ name, value }) => ({ name, value, configOperation: AlterationKind.SET })),
  };
}

/**
 * Returns the outcomes that this node can decide by itself, by position in `resources`. Alterations without an outcome
 * must be sent to the controller.
 */
export function checkAlterations(
  deps: AlterationCheck,
  resources: readonly ResourceAlteration[],
): Map<number, AlterationOutcome> {
  const outcomes = new Map<number, AlterationOutcome>();
  const first = new Map<string, number>();
  resources.forEach((resource, i) => {
    const key = `${resource.resourceType}:${resource.resourceName}`;
    const earlier = first.get(key);
    if (earlier === undefined) first.set(key, i);
    else
      for (const position of [earlier, i]) outcomes.set(position, invalid('Each resource must appear at most once.'));
  });

  resources.forEach((resource, i) => {
    if (outcomes.has(i)) return;
    const outcome = checkResource(deps, resource);
    if (outcome !== undefined) outcomes.set(i, outcome);
  });
  return outcomes;
}

function invalid(errorMessage: string): AlterationOutcome {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage };
}

function checkResource(deps: AlterationCheck, resource: ResourceAlteration): AlterationOutcome | undefined {
  const { configs, resourceType } = resource;
  if (new Set(configs.map(({ name }) => name)).size < configs.length)
    return invalid('Error due to duplicate config keys');

  const nulls = configs.filter(
    ({ value, configOperation }) => value === null && configOperation !== AlterationKind.DELETE,
  );
  if (nulls.length > 0) return invalid(`Null value not supported for : ${nulls.map(({ name }) => name).join(', ')}`);

  switch (resourceType) {
    case ConfigResourceType.BROKER:
      return deps.isController === true ? checkOnController(deps, resource) : checkBroker(deps, resource);
    case ConfigResourceType.BROKER_LOGGER:
      return deps.alterLoggers?.(resource) ?? invalid(`Unknown resource type ${resourceType}`);
    case ConfigResourceType.TOPIC:
    case ConfigResourceType.CLIENT_METRICS:
    case ConfigResourceType.GROUP:
      return undefined;
    default:
      return invalid(`Unknown resource type ${resourceType}`);
  }
}

function checkBroker(
  { nodeId, broker, stored, mayAlterCluster }: AlterationCheck,
  resource: ResourceAlteration,
): AlterationOutcome | undefined {
  // Validating a configuration reads files, so the broker must authorize the client first. The controller's own
  // authorization check would come too late, after the files have been read.
  if (!mayAlterCluster()) return { errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, errorMessage: null };
  const { resourceName: name } = resource;
  if (name !== '' && !/^[+-]?\d+$/.test(name)) return invalid(`Node id must be an integer, but it is: ${name}`);
  if (name !== '' && Number(name) !== nodeId)
    return invalid(`Unexpected broker id, expected ${nodeId}, but received ${name}`);

  const altered = new Map(stored(name));
  for (const alteration of resource.configs) {
    const rejection = alter(altered, alteration);
    if (rejection !== undefined) return rejection;
  }

  const perBroker = name !== '';
  return outcomeOf(
    broker.validate(altered, perBroker) ?? broker.validateRestrictions(altered, perBroker, namesSetBy(resource)),
  );
}

/**
 * Validates an alteration on the controller. Normally a broker does this, but a client with `--bootstrap-controller`
 * bypasses the brokers. This function does not reject unauthorized clients. The controller does that later.
 */
function checkOnController(deps: AlterationCheck, resource: ResourceAlteration): AlterationOutcome | undefined {
  return deps.mayAlterCluster() ? outcomeOf(validateRestrictionNames(namesSetBy(resource))) : undefined;
}

function namesSetBy({ configs }: ResourceAlteration): string[] {
  return configs.filter(({ configOperation }) => configOperation !== AlterationKind.DELETE).map(({ name }) => name);
}

function outcomeOf(problem: ConfigProblem | undefined): AlterationOutcome | undefined {
  return problem && { errorCode: problem.errorCode, errorMessage: problem.message };
}

function alter(
  configs: Map<string, string>,
  { name, value, configOperation }: Alteration,
): AlterationOutcome | undefined {
  switch (configOperation) {
    case AlterationKind.SET:
      configs.set(name, value ?? '');
      return undefined;
    case AlterationKind.DELETE:
      configs.delete(name);
      return undefined;
    case AlterationKind.APPEND:
    case AlterationKind.SUBTRACT: {
      const key = brokerConfigDef.get(name);
      if (key === undefined)
        return { errorCode: ErrorCode.INVALID_CONFIG, errorMessage: `Unknown config name: ${name}` };
      if (key.type !== 'LIST') {
        const word = configOperation === AlterationKind.APPEND ? 'append' : 'subtract';
        return {
          errorCode: ErrorCode.INVALID_CONFIG,
          errorMessage: `Config value ${word} is not allowed for config key: ${name}`,
        };
      }

      const old = listOf(configs.get(name) ?? key.default ?? '');
      const change = listOf(value ?? '');
      const fresh =
        configOperation === AlterationKind.APPEND
          ? [...old, ...change.filter((item) => !old.includes(item))]
          : old.filter((item) => !change.includes(item));
      configs.set(name, fresh.join(','));
      return undefined;
    }
    default:
      return invalid(`Unknown operations type ${configOperation}`);
  }
}

function listOf(text: string): string[] {
  return text === '' ? [] : text.split(',').map((item) => item.trim());
}
