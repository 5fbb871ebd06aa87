/**
 * What an image contains (an SBOM in CycloneDX) and what it was built from (provenance in SLSA). They are statements of
 * in-toto, stored beside the image in its index as BuildKit stores them, so that they travel with every copy. They are
 * not signed.
 *
 * Source: https://docs.docker.com/build/metadata/attestations/attestation-storage/
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../pack/workspaces.ts';
import type { SbomComponent } from '../sbom.ts';
import type { DebianPackage } from './debian.ts';
import type { Descriptor, OciLayout } from './oci-layout.ts';

const SBOM_TYPE = 'https://cyclonedx.org/bom';
const PROVENANCE_TYPE = 'https://slsa.dev/provenance/v1';

export interface Subject {
  /** Such as `localhost/skarab:1.0.0`. */
  readonly name: string;
  readonly manifest: Descriptor;
  readonly packages: readonly DebianPackage[];
  /** The executable, and what is inside it. */
  readonly components: readonly SbomComponent[];
  /** The options that lead to these bytes. */
  readonly parameters: object;
}

const hexOf = ({ digest }: Descriptor): string => digest.slice('sha256:'.length);

function sbomOf({ name, manifest, packages, components }: Subject): object {
  const ofDebian = packages.map(({ name: debianName, version, purl, sha256 }) => {
    const hashes = [{ alg: 'SHA-256', content: sha256 }];
    return { type: 'library', 'bom-ref': purl, name: debianName, version, purl, hashes };
  });
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { type: 'container', 'bom-ref': manifest.digest, name, version: manifest.digest } },
    components: [
      { type: 'operating-system', 'bom-ref': 'debian', name: 'debian', version: '12' },
      ...ofDebian,
      ...components,
    ],
  };
}

/** Returns the commit of the sources, or an empty list if they are not in a repository. */
function commitOfSources(): object[] {
  const git = (...args: string[]) => spawnSync('git', args, { cwd: root, encoding: 'utf8' });
  const head = git('rev-parse', 'HEAD');
  if (head.status !== 0) return [];
  const annotations = { hasUncommittedChanges: git('status', '--porcelain').stdout !== '' };
  return [{ name: 'sources', digest: { gitCommit: head.stdout.trim() }, annotations }];
}

/** The provenance has neither a time nor a machine name, so that builds are reproducible. */
function provenanceOf({ packages, parameters }: Subject): object {
  const lockFile = readFileSync(join(root, 'package-lock.json'));
  return {
    buildDefinition: {
      buildType: 'urn:skarab:release:image:1',
      externalParameters: parameters,
      resolvedDependencies: [
        ...commitOfSources(),
        { name: 'package-lock.json', digest: { sha256: createHash('sha256').update(lockFile).digest('hex') } },
        ...packages.map(({ purl, sha256 }) => ({ uri: purl, digest: { sha256 } })),
      ],
    },
    runDetails: { builder: { id: 'urn:skarab:release', version: { node: process.versions.node } } },
  };
}

/** Returns the entry for the index. */
export function addAttestations(layout: OciLayout, subject: Subject): Descriptor {
  const predicates = { [SBOM_TYPE]: sbomOf(subject), [PROVENANCE_TYPE]: provenanceOf(subject) };
  const layers = Object.entries(predicates).map(([predicateType, predicate]) => {
    const blob = layout.addJson('application/vnd.in-toto+json', {
      _type: 'https://in-toto.io/Statement/v1',
      subject: [{ name: subject.name, digest: { sha256: hexOf(subject.manifest) } }],
      predicateType,
      predicate,
    });
    return {
      descriptor: { ...blob, annotations: { 'in-toto.io/predicate-type': predicateType } },
      diffId: blob.digest,
    };
  });

  const annotations = {
    'vnd.docker.reference.type': 'attestation-manifest',
    'vnd.docker.reference.digest': subject.manifest.digest,
  };
  return { ...layout.addImage({ architecture: undefined, layers, config: {} }), annotations };
}
