import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KAFKA_TOOLS } from '@skarab/kafka-tools';
import { jvmTools } from './jvm-tools.ts';

/** Returns the options of a help text, which stand at the beginning of a line, perhaps after a short form. */
function optionNames(help: string): string[] {
  const names = [...help.matchAll(/^ {0,2}(?:-\w(?: [A-Z-]+)?, ?)?--([a-z][\w.-]*)/gim)].map(([, name]) => name!);
  return [...new Set(names)].filter((name) => name !== 'help');
}

test('tools have all options of the JVM’s', async (t) => {
  const tools = await jvmTools(t);
  if (tools === undefined) return;

  for (const [script, load] of Object.entries(KAFKA_TOOLS)) {
    const { options, commands = {} } = await load();
    // The help of this one needs a named option, because it also accepts the command line of former versions.
    const before = script === 'kafka-e2e-latency' ? ['--bootstrap-server', 'x'] : [];
    const parts = [
      { words: before, options },
      ...Object.entries(commands).map(([name, own]) => ({ words: [name], options: own.options })),
    ];

    for (const { words, options: own } of parts) {
      const { stdout, stderr } = await tools.tool(script, [...words, '--help']);
      const names = optionNames(stdout + stderr);
      // Only Skarab has --json.
      const hasNone = Object.keys(own).every((name) => name === 'json');
      assert.ok(names.length > 0 || hasNone, `${script} ${words}: ${stdout}${stderr}`);
      assert.deepEqual(
        names.filter((name) => !Object.hasOwn(own, name)),
        [],
        `${script} ${words}`,
      );
    }
  }
});
