/**
 * The packages that users install, and what each contains. All other workspaces are private, and are bundled into these.
 *
 * A library depends on the other published libraries instead of containing them. So a process has one `Kafka` class, whose type fits the options of all.
 */
import { type Manifest, manifestOf } from './workspaces.ts';

/** How a package differs from the usual library. */
interface Peculiarities {
  /** The page that becomes its README, if its own README is only for contributors. */
  readonly manual?: string;
  /** It also contains the published libraries, because it uses more of them than they export. */
  readonly containsAll?: true;
  /** It also has ECMAScript modules, from which the bundler of an application drops what is unused. */
  readonly hasModules?: true;
  /** Its variables get short names. That halves the time to parse the bundle, but the names appear in the texts of TypeErrors. */
  readonly hasShortNames?: true;
  /** Further entry points. They lead to the same bundle, whose main entry must export all that they do. */
  readonly aliases?: readonly string[];
  /** It has the files of kafkajs; see kafkajs-layout.ts. */
  readonly replacesKafkajs?: true;
}

export const PROGRAM = 'skarab';

export const PUBLISHED: Readonly<Record<string, Peculiarities>> = {
  [PROGRAM]: { containsAll: true },
  '@skarab/client': { hasModules: true },
  '@skarab/kafkajs': { containsAll: true, replacesKafkajs: true },
  '@skarab/serde': { hasModules: true },
  '@skarab/streams': { manual: 'docs/streams/README.md', aliases: ['./testing'] },
  // It contains a whole broker, and every test file loads it.
  '@skarab/testing': { manual: 'docs/testing/README.md', hasShortNames: true },
  '@skarab/schema-registry': { manual: 'docs/schema-registry/README.md' },
  '@skarab/gateway': { manual: 'docs/gateway/running.md' },
  '@skarab/connector': { manual: 'docs/connect/writing-connectors.md' },
};

export const LIBRARIES = Object.keys(PUBLISHED).filter((name) => name !== PROGRAM);

/** jose exists only as an ECMAScript module. Jest cannot `require` it, and Node prints a warning if the bundle uses `import()`. */
export const BUNDLED_DEPENDENCIES = ['jose'];

/**
 * The SDKs of object stores take about 100 MB as packages, so npm installs them with none of ours. The program has the few megabytes that it needs of
 * them in chunks of its bundle. A library loads them from the user's project, and says which to install if they are missing.
 */
const STORE_SDKS = ['@aws-sdk/client-s3', '@azure/identity', '@azure/storage-blob', '@googleapis/storage'];

/** Returns the packages that npm must install with a published package, and their versions. These include its peers. */
export function dependenciesOf(name: string): Record<string, string> {
  return Object.fromEntries(Object.entries(importedBy(name)).filter(([other]) => !STORE_SDKS.includes(other)));
}

function importedBy(name: string): Record<string, string> {
  const isBundled = (other: string): boolean =>
    other.startsWith('@skarab/') && (PUBLISHED[name]!.containsAll === true || !(other in PUBLISHED));
  const collect = ({ dependencies, peerDependencies }: Manifest): [string, string][] =>
    Object.entries({ ...dependencies, ...peerDependencies })
      .filter(([other]) => !BUNDLED_DEPENDENCIES.includes(other))
      .flatMap(([other, version]) => (isBundled(other) ? collect(manifestOf(other)) : [[other, version]]));
  return Object.fromEntries(collect(manifestOf(name)).sort());
}

/** Returns a test for imports that stay outside the bundle. Published libraries export only their main entry, so their other entries are bundled. */
export function externalImportsOf(name: string): (specifier: string) => boolean {
  const dependencies = Object.keys(importedBy(name));
  return (specifier) =>
    specifier.startsWith('node:') ||
    dependencies.some((other) => specifier === other || (!(other in PUBLISHED) && specifier.startsWith(`${other}/`)));
}
