/** The two images of Skarab for one architecture. They share the layers with the libraries and with the executable. */
import { lstatSync, readdirSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { PROGRAM } from '../../pack/published.ts';
import { manifestOf, root } from '../../pack/workspaces.ts';
import { type Entry, under } from '../archive.ts';
import { kafkaLayout } from '../layout.ts';
import type { Target } from '../targets.ts';
import { link, runtimeLayer, shellLayer, USER_ID } from './base-layers.ts';
import type { Architecture, DebianPackage } from './debian.ts';
import type { Image, Layer } from './oci-layout.ts';

/** `default` replaces apache/kafka. `minimal` has no shell, and no program but Skarab. */
export type Variant = 'default' | 'minimal';

const HOME = 'opt/kafka';
const EXECUTABLE = `${HOME}/bin/skarab`;
const OWNER = { uid: USER_ID, gid: 0 };
const CONFLUENT_SCRIPTS = 'etc/confluent/docker';
const VOLUMES = ['etc/kafka/secrets', 'mnt/shared/config', 'var/lib/kafka/data'];

/**
 * The directories that the user may write to, as in the images that this one replaces. So may the group root, to which
 * OpenShift's random users belong.
 */
const WRITABLE = [
  ...VOLUMES,
  HOME,
  `${HOME}/config`,
  `${HOME}/logs`,
  'bitnami',
  'bitnami/kafka',
  'bitnami/kafka/config',
  'bitnami/kafka/data',
  'etc/kafka',
  'home/appuser',
  'opt/bitnami/kafka/config',
  'opt/bitnami/kafka/config/certs',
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
  const files = under(HOME, await kafkaLayout(target, executable, { hasShell }))
    .filter(({ path }) => path !== EXECUTABLE)
    .map((entry) => (entry.path.startsWith(`${HOME}/config/`) ? { ...entry, mode: 0o664, owner: OWNER } : entry));
  return [
    ...files,
    ...toolLinks(files),
    ...WRITABLE.map((path): Entry => ({ path, mode: 0o775, owner: OWNER, directory: true })),
  ];
}

/** The tools under their names in Confluent's image, such as /usr/bin/kafka-topics, and at their path in Bitnami's. */
function toolLinks(files: readonly Entry[]): Entry[] {
  const tools = files.map(({ path }) => path).filter((path) => path.endsWith('.sh'));
  return [
    ...tools.map((path) => link(`usr/bin/${basename(path, '.sh')}`, `/${path}`)),
    link('opt/bitnami/kafka/bin', `/${HOME}/bin`),
  ];
}

/** The files of deploy/image, at the same paths. */
function scripts(): Entry[] {
  const directory = join(root, 'deploy/image');
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
    .map((name) => join(directory, name))
    .filter((file) => lstatSync(file).isFile())
    .map((file) => ({ path: relative(directory, file), mode: 0o755, file }));

  // Entry points for Confluent's image edit its scripts, such as to append a command to `ensure`.
  const editable = { mode: 0o775, owner: OWNER };
  return [
    ...files.map((entry) => (entry.path.startsWith(CONFLUENT_SCRIPTS) ? { ...entry, ...editable } : entry)),
    { path: CONFLUENT_SCRIPTS, directory: true, ...editable },
    ...['ub', 'dub'].map((name) => link(`usr/bin/${name}`, 'cub')),
    link('usr/bin/kafka-run-class', `/${HOME}/bin/kafka-run-class.sh`),
    link('entrypoint.sh', '/__cacert_entrypoint.sh'),
    link('opt/bitnami/scripts/kafka/entrypoint.sh', '/__cacert_entrypoint.sh'),
    link('run.sh', '/etc/kafka/docker/run'),
    link('opt/bitnami/scripts/kafka/run.sh', '/etc/kafka/docker/run'),
  ];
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
      'org.opencontainers.image.description': 'Apache Kafka without a JVM',
      'org.opencontainers.image.version': manifestOf(PROGRAM).version,
      'org.opencontainers.image.licenses': 'Apache-2.0',
    },
  };
}
