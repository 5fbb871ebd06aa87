/**
 * Strimzi's `template` sections, which customize pods and other generated objects. All kinds that run pods share them.
 */
import { InvalidResourceError } from './conditions.ts';
import { type FieldSupportMap, supported } from './field-support.ts';
import type { Installation } from './installation.ts';
import type { ObjectMeta, StringMap } from './objects.ts';

export interface MetadataTemplate {
  readonly metadata?: { readonly labels?: StringMap | undefined; readonly annotations?: StringMap | undefined };
}

type Named = { readonly name: string } & Readonly<Record<string, unknown>>;

interface SecurityContext {
  readonly runAsUser?: number;
  readonly runAsNonRoot?: boolean;
  readonly seccompProfile?: object;
}

export interface Affinity {
  readonly nodeAffinity?: {
    readonly requiredDuringSchedulingIgnoredDuringExecution?: {
      readonly nodeSelectorTerms?: readonly { readonly matchExpressions?: readonly object[] }[];
    };
  };
}

export interface PodTemplate extends MetadataTemplate {
  readonly tmpDirSizeLimit?: string;
  readonly volumes?: readonly Named[];
  readonly templatedVolumes?: readonly Named[];
  readonly affinity?: Affinity;
  readonly securityContext?: SecurityContext;
}

export interface ContainerTemplate {
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly securityContext?: SecurityContext;
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
}

export interface Probe {
  readonly periodSeconds?: number;
}

/** The pod template fields that are copied into the pod spec unchanged. */
const PASSED_ON = [
  'imagePullSecrets',
  'terminationGracePeriodSeconds',
  'affinity',
  'tolerations',
  'topologySpreadConstraints',
  'priorityClassName',
  'schedulerName',
  'hostAliases',
  'dnsPolicy',
  'dnsConfig',
  'enableServiceLinks',
  'hostUsers',
];

export const POD_FIELDS: FieldSupportMap = {
  [`{metadata,${PASSED_ON},securityContext,tmpDirSizeLimit,volumes}`]: supported(),
};
export const CONTAINER_FIELDS: FieldSupportMap = {
  '{env,securityContext}': supported(),
  volumeMounts: supported('The paths must be below /mnt.'),
};

/** Strimzi's images run as user 1001, so that ID keeps existing volumes readable. */
const USER = { runAsUser: 1001, fsGroup: 1001, fsGroupChangePolicy: 'OnRootMismatch' };

/**
 * Returns the security contexts of a pod and its container. The defaults meet the Pod Security Standard `restricted`,
 * and never override a template. The user stays unless a template names another, because it owns the existing files.
 */
export function securityContextsOf(
  { leavesUser }: Installation,
  { securityContext: pod = {} }: PodTemplate = {},
  { securityContext: container }: ContainerTemplate = {},
): { pod: object; container: object } {
  const isRoot = (container?.runAsUser ?? pod.runAsUser) === 0;
  const nonRoot = isRoot || pod.runAsNonRoot === false ? {} : { runAsNonRoot: true };
  const defaults = {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    ...nonRoot,
    // Without its capabilities, root cannot write to the files of the former user.
    ...(!isRoot && { capabilities: { drop: ['ALL'] } }),
    ...(pod.seccompProfile === undefined && { seccompProfile: { type: 'RuntimeDefault' } }),
  };
  return { pod: { ...(!leavesUser && { ...nonRoot, ...USER }), ...pod }, container: container ?? defaults };
}

/** Returns the fields of a template that go into the spec of a pod as they are. */
export const podFieldsOf = (template: PodTemplate = {}): object =>
  Object.fromEntries(Object.entries(template).filter(([name]) => PASSED_ON.includes(name)));

/**
 * Builds object metadata with the labels and annotations of the templates. `labels` override those of a template,
 * because selectors depend on them.
 */
export function buildMetadata(
  name: string,
  labels: StringMap,
  ...templates: readonly (MetadataTemplate | undefined)[]
): ObjectMeta {
  const all = (part: 'labels' | 'annotations'): StringMap =>
    Object.assign({}, ...templates.map((one) => one?.metadata?.[part]));
  return { name, labels: { ...all('labels'), ...labels }, annotations: all('annotations') };
}

/**
 * @throws InvalidResourceError if a volume is mounted outside /mnt, where it could hide the program or its
 * configuration.
 */
export function checkMounts({ volumeMounts = [] }: ContainerTemplate = {}): void {
  for (const { mountPath } of volumeMounts)
    if (!/^\/mnt(\/|$)/.test(mountPath) || mountPath.split('/').includes('..'))
      throw new InvalidResourceError(`The volume at ${mountPath} must be mounted below /mnt.`);
}
