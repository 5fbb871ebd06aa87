/**
 * Lists broker configurations that are silently ignored: no source file reads them, and they are not declared as having
 * no effect.
 *
 *   node tools/generate/configs/unread.ts       (part of `npm run check`; exits with code 1 if there are any)
 *
 * A configuration counts as read if a source file of the server contains its quoted name. The catalogue, its
 * documentation, validation rules, the command-line programs and tests don't count.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brokerConfigDef, groupConfigDef, inertReason, refusedReason, topicConfigDef } from '@skarab/config';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const notReading =
  /\.test\.ts$|\/(generated|testing|documentation)\/|packages\/programs\/(cli|command-line|kafka-tools|bench)\/|packages\/shared\/config\/src\/(broker\/(validate|inert|refused|broker-warnings)|topic\/served)/;

/** Returns the broker configurations that are defaults of topic or group configurations, and are read through these. */
export function inheritedNames(): Set<string> {
  const keys = [...topicConfigDef.keys, ...groupConfigDef.keys];
  return new Set(keys.flatMap((key) => key.synonyms.map((one) => one.name)));
}

function unreadBrokerConfigs(): string[] {
  const paths = globSync('packages/*/*/src/**/*.ts', { cwd: root }).filter((path) => !notReading.test(path));
  const text = paths.map((path) => readFileSync(join(root, path), 'utf8')).join('\n');
  const inherited = inheritedNames();
  const isDeclared = (name: string): boolean => (inertReason(name) ?? refusedReason(name)) !== undefined;
  return brokerConfigDef.keys
    .map((key) => key.name)
    .filter((name) => !isDeclared(name) && !inherited.has(name) && !text.includes(`'${name}'`))
    .sort();
}

if (import.meta.main) {
  const unread = unreadBrokerConfigs();
  for (const name of unread) {
    console.error(
      `${name} is neither read nor declared as having no effect (packages/shared/config/src/broker/inert-broker-configs.ts)`,
    );
  }
  process.exitCode = unread.length === 0 ? 0 : 1;
}
