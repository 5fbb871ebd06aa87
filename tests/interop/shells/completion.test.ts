/** zsh and fish complete the commands and options of `skarab` and of the scripts of Kafka's tools. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { requireThirdParty, runProgram, scratchDirectory } from '../harness.ts';

/** The beginnings of command lines, with what a shell adds to them or lists. */
const COMPLETIONS = {
  'skarab top': 'topics',
  'skarab topics --li': 'List topics',
  'skarab transactions find': '-hanging',
  'kafka-console-consumer.sh --from': 'Start with the first record',
};

async function completionScript(t: TestContext, shell: string): Promise<string> {
  const { stdout } = await runProgram(join(import.meta.dirname, '../../../bin/skarab'), ['completion', shell], {});
  const file = join(await scratchDirectory(t), 'completion');
  await writeFile(file, stdout);
  return file;
}

test('fish completes commands and options', async (t) => {
  if ((await requireThirdParty(t, 'fish')) === undefined) return;
  const script = await completionScript(t, 'fish');
  const calls = Object.keys(COMPLETIONS).map((line) => `complete -C '${line}'`);
  const { stdout, stderr } = await runProgram(
    'fish',
    ['--no-config', '-c', `source ${script}; ${calls.join('; ')}`],
    {},
  );
  assert.equal(stderr, '');
  for (const expected of Object.values(COMPLETIONS)) assert.ok(stdout.includes(expected), `${expected}: ${stdout}`);
});

test('zsh completes commands and options', async (t) => {
  if ((await requireThirdParty(t, 'zsh')) === undefined) return;
  const script = await completionScript(t, 'zsh');
  const program = join(import.meta.dirname, 'complete.zsh');
  // Waits until the shell shows each of them.
  const { code, stdout, stderr } = await runProgram(
    'zsh',
    ['-f', program, script, ...Object.entries(COMPLETIONS).flat()],
    {
      timeoutMs: 30_000,
    },
  );
  assert.equal(code, 0, stdout + stderr);
});
