/**
 * The packages that users install, and what each contains. All other workspaces are private, and are bundled into
 * these.
 *
 * A library depends on the other published libraries instead of containing them. So a process has one `Kafka` class,
 * whose type fits the options of all.
 */
import { type Manifest, manifestOf } from './workspaces.ts';

/** How a package differs from the usual library. */
interface PackageOverrides {
  /** The page that becomes its README, if its own README is only for contributors. */
  readonly manual?: string;
  /** The package bundles the published libraries too, because it uses more of them than they export. */
  readonly containsAll?: true;
  /** The package also has ECMAScript modules, so that an application's bundler can drop unused code. */
  readonly hasModules?: true;
  /**
   * The bundle's variable names are minified. That halves the time to parse it, but the short names appear in the
   * messages of TypeErrors.
   */
  readonly hasShortNames?: true;
  /** Further entry points. They lead to the same bundle, whose main entry must export all that they do. */
  readonly aliases?: readonly string[];
  /** The package has the file layout of kafkajs; see kafkajs-layout.ts. */
  readonly replacesKafkajs?: true;
}

export const PROGRAM = 'skarab';

export const PUBLISHED: Readonly<Record<string, PackageOverrides>> = {
  [PROGRAM]: { containsAll: true },
  '@skarab/client': { hasModules: true },
  '@skarab/kafkajs': { containsAll: true, replacesKafkajs: true },
  '@skarab/serde': { hasModules: true },
  '@skarab/streams': { manual: 'docs/streams/README.md', aliases: ['./testing'] },
  // This package is minified, because it contains a whole broker and every test file loads it.
  '@skarab/testing': { manual: 'docs/testing/README.md', hasShortNames: true },
  '@skarab/schema-registry': { manual: 'docs/schema-registry/README.md' },
  '@skarab/gateway': { manual: 'docs/gateway/running.md' },
  '@skarab/connector': { manual: 'docs/connect/writing-connectors.md' },
};

export const LIBRARIES = Object.keys(PUBLISHED).filter((name) => name !== PROGRAM);

/**
 * jose exists only as an ECMAScript module. Jest cannot `require` it, and Node prints a warning if the bundle uses
 * `import()`.
 */
export const BUNDLED_DEPENDENCIES = ['jose'];

/**
 * The object store SDKs take about 100 MB as packages, so none of our packages depends on them. The program bundles the
 * few megabytes that it needs. A library loads them from the user's project, and says which to install if they are
 * missing.
 */
const STORE_SDKS = [
  '@aws-sdk/client-s3',
  '@aws-sdk/credential-provider-node',
  '@aws-sdk/nested-clients',
  '@azure/identity',
  '@azure/storage-blob',
  '@googleapis/storage',
  '@smithy/core',
  '@smithy/signature-v4',
];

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

/**
 * Returns a test for imports that stay outside the bundle. Published libraries export only their main entry, so their
 * other entries are bundled.
 */
export function externalImportsOf(name: string): (specifier: string) => boolean {
  const dependencies = Object.keys(importedBy(name));
  return (specifier) =>
    specifier.startsWith('node:') ||
    dependencies.some((other) => specifier === other || (!(other in PUBLISHED) && specifier.startsWith(`${other}/`)));
}
