/**
 * Keeps records out of the container's temporary directory while a data volume is mounted.
 *
 * Many Compose files mount a volume at /var/lib/kafka/data, but leave `log.dirs` unset, or copy the line
 * `KAFKA_LOG_DIRS: /tmp/kraft-combined-logs` from an example. The volume then stays empty, and all records are lost
 * when the container is recreated. In such a file, the volume shows what its author wants, so the logs go there.
 */
import { StateError } from '@skarab/base';
import type { ContainerFiles } from './container-files.ts';
import { BITNAMI_VOLUME, IMAGE_VOLUME } from './volume.ts';

/** The usual mount points of a data volume, in order of preference, each with the log directory on it. */
const DATA_VOLUMES: readonly (readonly [mountPoint: string, logDirectory: string])[] = [
  [IMAGE_VOLUME, IMAGE_VOLUME],
  // The image's anonymous volume hides the directory `data` of this one.
  ['/var/lib/kafka', '/var/lib/kafka/kafka-logs'],
  [BITNAMI_VOLUME, BITNAMI_VOLUME],
  ['/bitnami/kafka', BITNAMI_VOLUME],
  ['/bitnami', BITNAMI_VOLUME],
];
const KAFKA_DEFAULT = '/tmp/kafka-logs';
const MOUNTS_FILE = '/proc/self/mountinfo';
/** Matches the source of an anonymous volume of Docker, podman or containerd, and of an emptyDir of Kubernetes. */
const DISPOSABLE_SOURCE = /\/[0-9a-f]{64}(\/_data)?$|\/kubernetes\.io~empty-dir\//;

interface Mount {
  readonly point: string;
  /** Whether the user has mounted it to outlive the container. */
  readonly isPersistent: boolean;
}

function readMounts(files: ContainerFiles): Mount[] {
  const lines = files.exists(MOUNTS_FILE) ? files.read(MOUNTS_FILE).trim().split('\n') : [];
  return lines.map((line) => {
    const [, , , source = '', point = ''] = line.split(' ');
    return { point, isPersistent: point !== '/' && !line.includes(' - tmpfs ') && !DISPOSABLE_SOURCE.test(source) };
  });
}

const isBelow = (path: string, directory: string): boolean => `${path}/`.startsWith(`${directory}/`);

/**
 * Returns the properties with `log.dirs` on the data volume, if they would put the logs into a temporary directory.
 *
 * @throws StateError if the logs cannot be put there without abandoning records.
 */
export function withDataVolume(
  properties: ReadonlyMap<string, string>,
  files: ContainerFiles,
  warn: (message: string) => void,
): ReadonlyMap<string, string> {
  const mounts = readMounts(files);
  const hasLog = (directory: string): boolean => files.exists(`${directory}/meta.properties`);
  const isTemporary = (path: string): boolean =>
    /^(\/var)?\/tmp(\/|$)/.test(path) &&
    !mounts.some(({ point, isPersistent }) => isPersistent && isBelow(path, point));

  const given = properties.get('log.dirs') || properties.get('log.dir');
  const names = `${given ?? KAFKA_DEFAULT},${properties.get('metadata.log.dir') ?? ''}`.split(',');
  const directories = [...new Set(names.map((name) => name.trim()).filter((name) => name !== ''))];
  const temporary = directories.find(isTemporary);
  if (temporary === undefined) return properties;

  // An anonymous volume counts only if it has a log, such as one that Confluent's image has written.
  const mounted = DATA_VOLUMES.filter(([point]) => mounts.some((mount) => mount.point === point));
  const [, volume] =
    mounted.find(([, directory]) => hasLog(directory)) ??
    mounted.find(([point]) => mounts.some((mount) => mount.point === point && mount.isPersistent)) ??
    [];
  if (volume === undefined) {
    if (given === undefined)
      warn(`the records in ${temporary} end with the container; mount a volume at ${IMAGE_VOLUME}`);
    return properties;
  }

  const problem = `${temporary} is a temporary directory, although a data volume is mounted`;
  if (directories.length > 1) throw new StateError(`${problem}; put each log directory below ${volume}`);
  if (hasLog(temporary)) throw new StateError(`${problem}. It already has a log; move that to ${volume}, and use that`);

  if (given !== undefined) warn(`${problem}; the records go to ${volume} instead`);
  const others = [...properties].filter(([name]) => name !== 'log.dir' && name !== 'metadata.log.dir');
  return new Map([...others, ['log.dirs', volume]]);
}
