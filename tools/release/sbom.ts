/**
 * The software bill of materials of an executable, in CycloneDX 1.6. It has neither a time nor a serial number, so that
 * builds are reproducible.
 */
import { execFileSync } from 'node:child_process';
import { PROGRAM } from '../pack/published.ts';
import { manifestOf } from '../pack/workspaces.ts';
import { type Component, componentsOf } from './components.ts';
import { nodeBinary } from './executable.ts';
import { lockedAt } from './locked-package.ts';
import { type Target, targetNamed } from './targets.ts';

export interface SbomComponent {
  readonly type: 'application' | 'library' | 'platform';
  readonly 'bom-ref': string;
  readonly name: string;
  readonly version: string;
  readonly [field: string]: unknown;
}

export interface Sbom {
  readonly bomFormat: 'CycloneDX';
  readonly specVersion: '1.6';
  readonly version: 1;
  readonly metadata: { readonly component: SbomComponent };
  readonly components: readonly SbomComponent[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

/** The entries of `process.versions` that are not libraries. */
const NOT_LIBRARIES = ['node', 'modules', 'napi', 'cldr', 'tz', 'unicode'];

/** The checksum is that of the package's tarball. */
function npmComponent({ name, version, integrity, license }: Omit<Component, 'directory'>): SbomComponent {
  const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
  const content = Buffer.from(integrity.replace('sha512-', ''), 'base64').toString('hex');
  // Old packages name a licence family, such as BSD, which is not an SPDX identifier.
  const licenses =
    license === undefined ? [] : [/^BSD$/.test(license) ? { license: { name: license } } : { expression: license }];
  return { type: 'library', 'bom-ref': purl, name, version, purl, licenses, hashes: [{ alg: 'SHA-512', content }] };
}

/** Node's libraries are those that this machine's binary of the same version reports. */
function nodeComponent({ nodePackage }: Target): SbomComponent {
  const npm = npmComponent({ ...lockedAt(`node_modules/${nodePackage}`), name: nodePackage });
  const printed = execFileSync(nodeBinary(targetNamed()), ['-p', 'JSON.stringify(process.versions)']);
  const components = Object.entries(JSON.parse(printed.toString()) as Record<string, string>)
    .filter(([name, version]) => version !== '' && !NOT_LIBRARIES.includes(name))
    .map(([name, version]) => ({ type: 'library', 'bom-ref': `node/${name}`, name, version }));
  const cpe = `cpe:2.3:a:nodejs:node.js:${npm.version}:*:*:*:*:*:*:*`;
  return { ...npm, type: 'platform', name: 'node', cpe, components };
}

/** Returns the components inside the executable of a target: Node, and the npm packages. */
async function executableComponents(target: Target): Promise<SbomComponent[]> {
  return [nodeComponent(target), ...(await componentsOf(target)).map(npmComponent)];
}

/** `sha256` is the checksum of the executable, in hexadecimal. */
export async function sbomOf(target: Target, sha256: string): Promise<Sbom> {
  const { version } = manifestOf(PROGRAM);
  const purl = `pkg:generic/${PROGRAM}@${version}?arch=${target.arch}&os=${target.platform}`;
  const component: SbomComponent = {
    type: 'application',
    'bom-ref': purl,
    name: PROGRAM,
    version,
    purl,
    licenses: [{ expression: 'Apache-2.0' }],
    hashes: [{ alg: 'SHA-256', content: sha256 }],
  };
  const components = await executableComponents(target);
  const dependencies = [{ ref: purl, dependsOn: components.map((one) => one['bom-ref']) }];
  return { bomFormat: 'CycloneDX', specVersion: '1.6', version: 1, metadata: { component }, components, dependencies };
}
