/**
 * The parts of the script. Confluent's registry and this one get the requests of each part in their order, and are
 * empty at its start.
 */
import { associations } from './requests/associations.ts';
import { compatibility } from './requests/compatibility.ts';
import { config } from './requests/config.ts';
import { contexts } from './requests/contexts.ts';
import { contracts } from './requests/contracts.ts';
import { deletion } from './requests/deletion.ts';
import { differences } from './requests/differences.ts';
import { modes } from './requests/modes.ts';
import { forward, lenient } from './requests/policies.ts';
import { protobufTexts } from './requests/protobuf-texts.ts';
import { references } from './requests/references.ts';
import type { RegistryRequest } from './requests/samples.ts';
import { subjects } from './requests/subjects.ts';
import { tags } from './requests/tags.ts';
import { types } from './requests/types.ts';

/** Requests that read the whole state of a registry. */
export const finalReads: readonly RegistryRequest[] = [
  ['GET /schemas?subjectPrefix=:*:&deleted=true'],
  ['GET /contexts'],
  ['GET /config'],
  ['GET /mode'],
  ['GET /config/s?defaultToGlobal=true'],
];

const dependencies = {
  subjects,
  types,
  compatibility,
  config,
  modes,
  contexts,
  contracts,
  references,
  deletion,
  'protobuf-texts': protobufTexts,
  tags,
  lenient,
  forward,
  associations,
};

/** The parts after which both registries must have the same state. */
export const equalParts = Object.keys(dependencies);

export const script: Readonly<Record<string, readonly RegistryRequest[]>> = {
  ...Object.fromEntries(Object.entries(dependencies).map(([name, requests]) => [name, [...requests, ...finalReads]])),
  differences,
};
