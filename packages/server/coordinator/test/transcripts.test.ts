/**
 * Runs the transcripts in testdata/*.txt: commands with their full output. UPDATE_TRANSCRIPTS=1 rewrites the outputs;
 * review the diff.
 *
 * Format: blocks of `command / ---- / output lines / empty line`. Outside of an output, a line that starts with `#` is
 * a comment.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { GroupScript } from './group-script.ts';

const directory = join(import.meta.dirname, 'testdata');

/** Runs a transcript and returns it with the current outputs. */
function replayTranscript(text: string): string {
  const script = new GroupScript();
  const lines = text.split('\n');
  const out: string[] = [];
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i]!;
    out.push(line);
    if (line === '' || line.startsWith('#')) continue;
    if (lines[i + 1] === '----') i++;
    while (i + 1 < lines.length && lines[i + 1] !== '') i++;
    const output = script.run(line);
    if (output.length > 0) out.push('----', ...output);
    else if (lines[i + 1] !== '') out.push('');
  }
  return out.join('\n');
}

for (const file of readdirSync(directory).filter((name) => name.endsWith('.txt'))) {
  test(`transcript ${file}`, () => {
    const path = join(directory, file);
    const before = readFileSync(path, 'utf8');
    const now = replayTranscript(before);
    if (process.env['UPDATE_TRANSCRIPTS'] === '1') writeFileSync(path, now);
    else assert.equal(now, before);
  });
}
