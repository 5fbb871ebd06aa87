/** Reads the custom resources in a YAML file as kubectl does. */
import { StateError } from '@skarab/base';
import { parseAllDocuments } from 'yaml';
import type { Resource } from '../core/objects.ts';

/**
 * Returns the resources of the operator's API groups, also from a List. `path` names the file in errors.
 *
 * @throws StateError if the text is not valid YAML.
 */
export function parseResources(text: string, path: string): Resource[] {
  // Kubernetes reads YAML 1.1, in which `yes` is a boolean and 0440 is octal.
  return parseAllDocuments(text, { version: '1.1', logLevel: 'error' }).flatMap((document) => {
    if (document.errors.length > 0) throw new StateError(`${path}: ${document.errors[0]!.message}`);
    // Kubernetes drops a field that is null, such as an empty one in YAML.
    const value = JSON.parse(JSON.stringify(document), (_, field) => field ?? undefined);
    return [value?.items ?? value].flat().filter((one) => /^(kafka\.strimzi|skarab)\.io\//.test(one?.apiVersion));
  });
}
