/** `skarab operator convert PATH…`: rewrites v1beta2 manifests to v1. It needs no Kubernetes cluster. */
import { writeFile } from 'node:fs/promises';
import { StateError } from '@skarab/base';
import type { CommandContext } from '../command.ts';
import { readFiles } from '../manifests.ts';
import { type ConvertedFile, convertFiles } from './convert-files.ts';

/** Resolves with exit code 1 if anything needs a decision. */
export async function convert(context: CommandContext): Promise<number> {
  const { operands, options, print, printNote } = context;
  if (operands.length === 0) throw new StateError('name the files or directories with the manifests');
  const texts = await readFiles(operands);
  const files = convertFiles(texts, context.installation);
  const changed = files.filter(({ path, text }) => text !== texts.get(path));
  if (options.write) for (const { path, text } of changed) await writeFile(path, text);

  const decisions = files.flatMap(({ notes }) => notes).filter(({ needsDecision }) => needsDecision).length;
  if (options.json) print(JSON.stringify(files));
  else {
    if (!options.write) print(files.map(({ text }) => text.trimEnd()).join('\n---\n'));
    for (const line of files.flatMap(formatNotes)) printNote(line);
    printNote(
      `${options.write ? 'Rewritten' : 'Converted'}: ${changed.length} of ${files.length} files. Decisions needed: ${decisions}.`,
    );
  }
  return decisions > 0 ? 1 : 0;
}

function formatNotes({ path, notes }: ConvertedFile): string[] {
  return [...Map.groupBy(notes, ({ resource }) => resource)].flatMap(([resource, own]) => [
    resource === '' ? `${path}:` : `${path}, ${resource}:`,
    ...own.map(({ needsDecision, message }) => `  ${needsDecision ? 'Decide' : 'Changed'}: ${message}`),
  ]);
}
