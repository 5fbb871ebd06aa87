/** Reads the custom resources in a YAML file as kubectl does. */
import { glob, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { StateError } from '@skarab/base';
import { parseAllDocuments } from 'yaml';
import type { Resource } from '../core/objects.ts';

/** Returns the text of each file by its path. Of a directory, it takes the YAML files with Strimzi's resources. */
export async function readFiles(operands: readonly string[]): Promise<Map<string, string>> {
  const texts = new Map<string, string>();
  for (const operand of operands) {
    const isDirectory = (await stat(operand)).isDirectory();
    const names = isDirectory ? await Array.fromAsync(glob('**/*.{yaml,yml}', { cwd: operand })) : [];
    for (const path of isDirectory ? names.sort().map((name) => join(operand, name)) : [operand]) {
      const text = await readFile(path, 'utf8');
      if (!isDirectory || text.includes('kafka.strimzi.io')) texts.set(path, text);
    }
  }
  return texts;
}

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
