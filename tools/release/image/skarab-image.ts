/** The two images of Skarab for one architecture. They share the layers with the libraries and with the executable. */
import { lstatSync, readdirSync } from 'node:fs';
import { join, relative } from 'node:path';
import { PROGRAM } from '../../pack/published.ts';
import { manifestOf, root } from '../../pack/workspaces.ts';
import { type Entry, under } from '../archive.ts';
import { kafkaLayout } from '../layout.ts';
import type { Target } from '../targets.ts';
import { runtimeLayer, shellLayer, USER_ID } from './base-layers.ts';
import type { Architecture, DebianPackage } from './debian.ts';
import type { Image, Layer } from './oci-layout.ts';

/** `default` replaces apache/kafka. `minimal` has no shell, and no program but Skarab. */
export type Variant = 'default' | 'minimal';

const HOME = 'opt/kafka';
const EXECUTABLE = `${HOME}/bin/skarab`;
const VOLUMES = ['etc/kafka/secrets', 'mnt/shared/config', 'var/lib/kafka/data'];

/**
 * The directories that the user may write to, as in apache/kafka. So may the group root, to which OpenShift's random
 * users belong.
 */
const WRITABLE = [
  ...VOLUMES,
  HOME,
  `${HOME}/config`,
  `${HOME}/logs`,
  'etc/kafka',
  'home/appuser',
  'usr/logs',
  'var/lib/kafka',
];

export interface ImageInputs {
  readonly target: Target;
  /** The path of the executable for that target. */
  readonly executable: string;
  readonly packages: readonly DebianPackage[];
  readonly addLayer: (entries: readonly Entry[]) => Promise<Layer>;
}

export const architectureOf = ({ name }: Target): Architecture => (name.endsWith('arm64') ? 'arm64' : 'amd64');

export async function skarabImages(parts: ImageInputs): Promise<Record<Variant, Image>> {
  const { target, executable, packages, addLayer } = parts;
  const [runtime, shell, program, withShell, withoutShell] = await Promise.all([
    addLayer(runtimeLayer(packages)),
    addLayer(shellLayer(packages)),
    addLayer([{ path: EXECUTABLE, mode: 0o755, file: executable }]),
    layoutOf(parts, true).then((layout) => addLayer([...layout, ...scripts()])),
    layoutOf(parts, false).then(addLayer),
  ]);
  const architecture = architectureOf(target);

  return {
    default: {
      architecture,
      layers: [runtime, shell, program, withShell],
      config: configOf(['/etc/kafka/docker/run']),
    },
    minimal: {
      architecture,
      layers: [runtime, program, withoutShell],
      config: configOf([`/${EXECUTABLE}`, 'container']),
    },
  };
}

/** This layer is the last, because a later one would reset the owners of directories. */
async function layoutOf({ target, executable }: ImageInputs, hasShell: boolean): Promise<Entry[]> {
  const owner = { uid: USER_ID, gid: 0 };
  const files = under(HOME, await kafkaLayout(target, executable, { hasShell }))
    .filter(({ path }) => path !== EXECUTABLE)
    .map((entry) => (entry.path.startsWith(`${HOME}/config/`) ? { ...entry, mode: 0o664, owner } : entry));
  return [...files, ...WRITABLE.map((path): Entry => ({ path, mode: 0o775, owner, directory: true }))];
}

/** The files of deploy/image, at the same paths. */
function scripts(): Entry[] {
  const directory = join(root, 'deploy/image');
  return readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((file) => lstatSync(file).isFile())
    .map((file) => ({ path: relative(directory, file), mode: 0o755, file }));
}

function configOf(command: readonly string[]): object {
  return {
    // Kubernetes accepts only a number as proof that the user is not root.
    User: String(USER_ID),
    // No variable may start with KAFKA_, because it would become a broker configuration.
    Env: [
      `PATH=/${HOME}/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
      // V8 takes half of the container's limit by itself, but never less than 256 MiB.
      'NODE_OPTIONS=--max-old-space-size-percentage=50',
    ],
    Cmd: command,
    WorkingDir: '/',
    ExposedPorts: { '9092/tcp': {} },
    Volumes: Object.fromEntries(VOLUMES.map((path) => [`/${path}`, {}])),
    StopSignal: 'SIGTERM',
    Labels: {
      'org.opencontainers.image.title': 'Skarab',
      'org.opencontainers.image.description': 'Apache Kafka 4.3 without a JVM',
      'org.opencontainers.image.version': manifestOf(PROGRAM).version,
      'org.opencontainers.image.licenses': 'Apache-2.0',
    },
  };
}
