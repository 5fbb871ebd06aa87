/**
 * Converts manifests from Strimzi's older API versions to kafka.strimzi.io/v1. All files are converted together,
 * because a Kafka and its node pools may be in different files.
 *
 * Source: the CRDs of Strimzi 0.38 to 0.51, and the behaviour of its v1 API conversion tool.
 */
import { dirname } from 'node:path';
import type { Installation } from '../../core/installation.ts';
import { parseResources } from '../manifests.ts';
import { isRejection, validateAll } from '../validate.ts';
import type { Conversion } from './conversion.ts';
import { convertKafka, convertPool, convertTopic } from './kafka.ts';
import { ManifestFile, OLD_API_VERSION } from './manifest-file.ts';
import { convertBridge, convertConnect, convertConnector, convertMirrorMaker } from './services.ts';
import type { YamlMap } from './yaml-map.ts';

const CONVERTERS: Readonly<Record<string, (conversion: Conversion) => void>> = {
  Kafka: convertKafka,
  KafkaNodePool: convertPool,
  KafkaTopic: convertTopic,
  KafkaConnect: convertConnect,
  KafkaConnector: convertConnector,
  KafkaMirrorMaker2: convertMirrorMaker,
  KafkaBridge: convertBridge,
  KafkaUser({ spec }) {
    for (const acl of spec.maps('authorization.acls'))
      acl.rename('operation', 'operations', (operation) => [operation]);
  },
};

export interface Note {
  /** Such as `Kafka shop`; '' for the whole file. */
  readonly resource: string;
  readonly needsDecision: boolean;
  readonly message: string;
}

export interface ConvertedFile {
  readonly path: string;
  readonly text: string;
  readonly notes: readonly Note[];
}

const namespaceOf = (resource: YamlMap): string | undefined => resource.map('metadata')?.string('namespace');

/** `texts` has the content of each file by its path. */
export function convertFiles(texts: ReadonlyMap<string, string>, installation: Installation): ConvertedFile[] {
  const files = [...texts].map(([path, text]) => new ManifestFile(path, text));
  const notes = files.map((file) => convertFile(file, texts.get(file.path)!, files));
  const converted = files.map((file, index) => ({ path: file.path, text: file.toString(), notes: notes[index]! }));

  // What the operator would still reject needs a decision too.
  const results = converted.map(({ path, text }, index) => (files[index]!.problem ? [] : parseResources(text, path)));
  const findings = validateAll(results.flat(), installation);
  for (const [index, { notes: own }] of converted.entries())
    for (const result of results[index]!) {
      const resource = `${result.kind} ${result.metadata?.name}`;
      const explained = own.filter((note) => note.resource === resource && note.needsDecision).map(fieldOf);
      for (const line of findings.get(result)!.filter(isRejection)) {
        const message = line.replace(/^\w+: /, '');
        if (!explained.some((field) => message.startsWith(field))) own.push({ resource, needsDecision: true, message });
      }
    }
  return converted;
}

/** Returns the path that a note starts with. The CRD's violations at that path would only repeat the note. */
const fieldOf = ({ message }: Note): string => /^spec\.\S+/.exec(message)?.[0] ?? message;

function convertFile(file: ManifestFile, text: string, files: readonly ManifestFile[]): Note[] {
  if (file.problem !== undefined) {
    const message = `This file is not converted. ${file.problem}. Convert its rendered output, and copy the changes.`;
    return text.match(OLD_API_VERSION) ? [{ resource: '', needsDecision: true, message }] : [];
  }

  const notes: Note[] = [];
  // A Kustomize patch whose target matches nothing is skipped without an error.
  if (/group: ["']?kafka\.strimzi\.io/.test(text) && /\bversion: ["']?v1(alpha|beta)/.test(text)) {
    const message =
      'It selects resources of kafka.strimzi.io by an old version. Write v1, and check the patched paths.';
    notes.push({ resource: '', needsDecision: true, message });
  }

  const siblings = files.filter(({ path }) => dirname(path) === dirname(file.path));
  const scopes = [[file], siblings, files].map((scope) =>
    scope.flatMap((one) => one.resources.map(({ resource }) => resource)),
  );
  for (const { resource, add } of file.resources) {
    if (!`apiVersion: ${resource.string('apiVersion')}`.match(OLD_API_VERSION)) continue;
    const kind = resource.string('kind') ?? '';
    const title = `${kind} ${resource.map('metadata')?.string('name')}`;
    const note = (needsDecision: boolean) => (message: string) =>
      void notes.push({ resource: title, needsDecision, message });

    const findNearest = (matches: (other: YamlMap) => boolean): YamlMap[] =>
      scopes
        .map((scope) => scope.filter((other) => namespaceOf(other) === namespaceOf(resource) && matches(other)))
        .find((found) => found.length > 0) ?? [];
    const spec = resource.ensureMap('spec');
    CONVERTERS[kind]?.({ resource, spec, findNearest, add, changed: note(false), decide: note(true) });
  }
  return notes;
}
