/** The offline validation of `skarab operator plan`: checks one resource without access to its cluster or its Secrets. */
import { SERVED_KINDS } from '../chart.ts';
import { type Notice, Refusal } from '../core/conditions.ts';
import { configTexts } from '../core/config-values.ts';
import { connectorOf } from '../core/connect/connector.ts';
import { mirroringOf } from '../core/connect/mirrors.ts';
import type { ConnectorResource, ConnectResource, MirrorResource } from '../core/connect/resources.ts';
import { connectWorkload } from '../core/connect/workers.ts';
import { FateTable } from '../core/fates.ts';
import type { Resource } from '../core/objects.ts';
import type { TopicResource } from '../core/topic/resource.ts';
import type { UserResource } from '../core/user/resource.ts';
import { aclsOf } from '../core/user/rights.ts';
import { checkWorkload, type Workload } from '../core/workload/render.ts';
import type { ClientSpec } from '../core/workload/spec.ts';

const withoutSecrets = <Spec extends ClientSpec>({ tls: _, authentication, ...spec }: Spec) =>
  ({ ...spec, ...(authentication?.type === 'custom' && { authentication }) }) as Spec;

function warningsOf(workload: Workload): readonly Notice[] {
  checkWorkload(workload);
  return workload.warnings;
}

/** The value checks of each kind. A check returns its warnings. Errors: InvalidResourceError. */
const CHECKS: Readonly<Record<string, (resource: never) => readonly Notice[] | undefined>> = {
  KafkaTopic: ({ spec }: TopicResource) => void configTexts(spec?.config),
  KafkaUser: ({ metadata, spec }: UserResource) => void aclsOf(metadata.name, spec?.authorization?.acls),
  KafkaConnector: ({ metadata, spec }: ConnectorResource) => void connectorOf(metadata.name, spec),
  KafkaConnect: (resource: ConnectResource) =>
    warningsOf(connectWorkload({ ...resource, spec: withoutSecrets(resource.spec!) }, new Map())),
  KafkaMirrorMaker2(resource: MirrorResource) {
    const mirrors = resource.spec!.mirrors.map((mirror) => ({ ...mirror, source: withoutSecrets(mirror.source) }));
    const spec = { ...resource.spec!, target: withoutSecrets(resource.spec!.target), mirrors };
    return warningsOf(mirroringOf({ ...resource, spec }, new Map()).workload);
  },
};

export const isRefusal = (line: string): boolean => line.startsWith('Refused: ');

/** Formats a validation error for the report, and rethrows any other error. A TypeError counts as a validation error: the operator's code assumes that a resource matches its CRD, but the API server has not validated a local file. */
export function refusalOf(error: unknown): string[] {
  if (error instanceof Refusal) return [`Refused: ${error.message}`];
  if (!(error instanceof TypeError)) throw error;
  return [
    `Refused: A field is missing or has a wrong type (${error.message}). kubectl apply --dry-run=server names it.`,
  ];
}

/** Validates a resource, and returns one report line for each error and each warning. */
export function judge(resource: Resource): string[] {
  const served = SERVED_KINDS.find(({ kind }) => kind.kind === resource.kind);
  if (served === undefined)
    return [`Refused: There is no kind ${resource.kind}. Use ${SERVED_KINDS.map(({ kind }) => kind.kind).join(', ')}.`];
  const { apiVersion } = served.kind;
  if (apiVersion !== resource.apiVersion)
    return [
      `Refused: The operator serves ${apiVersion}, and not ${resource.apiVersion}. Some fields differ, so convert the resource, such as with Strimzi's API conversion tool.`,
    ];
  const { warnings, refusals } = new FateTable(served.fates).judge(resource);
  try {
    if (refusals.length === 0) warnings.push(...(CHECKS[resource.kind]?.(resource as never) ?? []));
  } catch (error) {
    return refusalOf(error);
  }
  return [...refusals.map((text) => `Refused: ${text}`), ...warnings.map(({ message }) => `Warning: ${message}`)];
}
