/**
 * The offline validation of `skarab operator plan`: checks one resource without access to its cluster or its Secrets.
 */
import { SERVED_KINDS } from '../chart.ts';
import { InvalidResourceError, type Notice } from '../core/conditions.ts';
import { toConfigStrings } from '../core/config-values.ts';
import { buildConnector } from '../core/connect/connector.ts';
import { buildMirrorMaker } from '../core/connect/mirrors.ts';
import type { ConnectorResource, ConnectResource, MirrorResource } from '../core/connect/resources.ts';
import { connectWorkload } from '../core/connect/workers.ts';
import { FieldValidator } from '../core/field-support.ts';
import type { Resource } from '../core/objects.ts';
import type { TopicResource } from '../core/topic/resource.ts';
import { buildAclBindings } from '../core/user/acls.ts';
import type { UserResource } from '../core/user/resource.ts';
import { checkWorkload, type Workload } from '../core/workload/render.ts';
import type { ClientSpec } from '../core/workload/spec.ts';

const withoutSecrets = <Spec extends ClientSpec>({ tls: _, authentication, ...spec }: Spec) =>
  ({ ...spec, ...(authentication?.type === 'custom' && { authentication }) }) as Spec;

function validateWorkload(workload: Workload): readonly Notice[] {
  checkWorkload(workload);
  return workload.warnings;
}

/**
 * The value checks of each kind. A check returns its warnings.
 *
 * @throws InvalidResourceError
 */
const CHECKS: Readonly<Record<string, (resource: never) => readonly Notice[] | undefined>> = {
  KafkaTopic: ({ spec }: TopicResource) => void toConfigStrings(spec?.config),
  KafkaUser: ({ metadata, spec }: UserResource) => void buildAclBindings(metadata.name, spec?.authorization?.acls),
  KafkaConnector: ({ metadata, spec }: ConnectorResource) => void buildConnector(metadata.name, spec),
  KafkaConnect: (resource: ConnectResource) =>
    validateWorkload(connectWorkload({ ...resource, spec: withoutSecrets(resource.spec!) }, new Map())),
  KafkaMirrorMaker2(resource: MirrorResource) {
    const mirrors = resource.spec!.mirrors.map((mirror) => ({ ...mirror, source: withoutSecrets(mirror.source) }));
    const spec = { ...resource.spec!, target: withoutSecrets(resource.spec!.target), mirrors };
    return validateWorkload(buildMirrorMaker({ ...resource, spec }, new Map()).workload);
  },
};

export const isRejection = (line: string): boolean => line.startsWith('Rejected: ');

/**
 * Formats a validation error for the report, and rethrows any other error.
 *
 * A TypeError counts as a validation error too. The operator's code assumes that a resource matches its CRD. A local
 * file may not match, because the API server has not validated it.
 */
export function formatRejection(error: unknown): string[] {
  if (error instanceof InvalidResourceError) return [`Rejected: ${error.message}`];
  if (!(error instanceof TypeError)) throw error;
  return [
    `Rejected: A field is missing or has a wrong type (${error.message}). kubectl apply --dry-run=server names it.`,
  ];
}

/** Validates a resource, and returns one report line for each error and each warning. */
export function validateResource(resource: Resource): string[] {
  const served = SERVED_KINDS.find(({ kind }) => kind.kind === resource.kind);
  if (served === undefined)
    return [
      `Rejected: There is no kind ${resource.kind}. Use ${SERVED_KINDS.map(({ kind }) => kind.kind).join(', ')}.`,
    ];
  const { apiVersion } = served.kind;
  if (apiVersion !== resource.apiVersion)
    return [
      `Rejected: The operator serves ${apiVersion}, and not ${resource.apiVersion}. Some fields differ, so convert the resource, such as with Strimzi's API conversion tool.`,
    ];
  const { warnings, errors } = new FieldValidator(served.fieldSupport).validate(resource);
  try {
    if (errors.length === 0) warnings.push(...(CHECKS[resource.kind]?.(resource as never) ?? []));
  } catch (error) {
    return formatRejection(error);
  }
  return [...errors.map((text) => `Rejected: ${text}`), ...warnings.map(({ message }) => `Warning: ${message}`)];
}
