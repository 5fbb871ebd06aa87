/**
 * `node tools/generate/main.ts [--check]`: writes all generated files, or checks that they are up to date.
 *
 * Exits with code 1 if files are out of date. If Kafka's jars cannot be installed, `--check` skips the messages of
 * packages/shared/protocol, or fails if CI=true.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type KafkaJvm, requireKafkaJvm } from '../../tests/harness/kafka-jvm/jvm.ts';
import { generateAssembly } from './assembly.ts';
import { generateConfigs } from './configs/main.ts';
import { generateCrdSchemas } from './crd-schemas.ts';
import { generate } from './generate.ts';
import { generateProtobuf } from './protobuf.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const messageDirectory = 'packages/shared/protocol/src/generated';

/** Returns the text of a file, or undefined if it does not exist. */
function textAt(path: string): string | undefined {
  const file = join(root, path);
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/** Lists the existing files of generated messages. */
function messageFiles(): string[] {
  const directory = join(root, messageDirectory);
  if (!existsSync(directory)) return [];
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)).split(sep).join('/'));
}

/**
 * Returns the files of messages by path. If Kafka's jars are not available, prints the reason and returns undefined.
 */
async function generateMessages(): Promise<Map<string, string> | undefined> {
  let reason = '';
  const jvm: KafkaJvm | undefined = await requireKafkaJvm({
    skip: (message) => {
      reason = message ?? '';
    },
  });
  if (jvm === undefined) {
    console.error(`MESSAGES NOT CHECKED: Kafka's jars are not available (${reason})`);
    return undefined;
  }
  return new Map([...(await generate(jvm))].map(([path, text]) => [`${messageDirectory}/${path}`, text]));
}

async function main(args: readonly string[]): Promise<number> {
  const unknown = args.find((arg) => arg !== '--check');
  if (unknown !== undefined) {
    console.error(`unknown option ${unknown}; usage: node tools/generate/main.ts [--check]`);
    return 2;
  }

  const check = args.includes('--check');
  const messages = await generateMessages();
  if (messages === undefined && !check) return 1;

  const files = new Map([
    ...(messages ?? []),
    ...generateConfigs(),
    ...generateCrdSchemas(),
    ...(await generateAssembly()),
    ...(await generateProtobuf()),
  ]);
  const different = [...files].filter(([path, text]) => textAt(path) !== text).map(([path]) => path);
  const extra = messages === undefined ? [] : messageFiles().filter((path) => !files.has(path));
  if (check) return report(files.size, [...different, ...extra].sort());

  for (const path of different) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), files.get(path) ?? '');
  }

  for (const path of extra) rmSync(join(root, path));
  console.log(`${files.size} files: ${different.length} written, ${extra.length} removed`);
  return 0;
}

function report(count: number, different: readonly string[]): number {
  if (different.length === 0) {
    console.log(`${count} generated files are up to date`);
    return 0;
  }
  console.error(`These generated files are out of date; run npm run generate:\n  ${different.join('\n  ')}`);
  return 1;
}

process.exitCode = await main(process.argv.slice(2));
