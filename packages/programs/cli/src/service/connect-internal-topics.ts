/**
 * `connect-internal-topics.sh create --worker-config FILE`: creates the internal topics of a Connect cluster, for
 * workers that may not do so themselves. Source: org.apache.kafka.tools.ConnectInternalTopics, KIP-1209.
 */
import { readFile } from 'node:fs/promises';
import { ConfigError, KafkaError } from '@skarab/base';
import { errorText, type Program } from '@skarab/command-line';
import { parseProperties } from '@skarab/config';
import { createInternalTopics } from '@skarab/connect';

const USAGE = 'usage: connect-internal-topics create --worker-config FILE\n';
/** The exit codes of the JVM's tool. */
const Exit = { USAGE: 1, CONFIG: 2, FAILURE: 3 } as const;

export const connectInternalTopics: Program = async ({ args, env, stdout, stderr }) => {
  const [command, option, file, ...rest] = args.flatMap((word) => /^(--[^=]+)=(.*)$/.exec(word)?.slice(1) ?? word);
  if (command !== 'create' || option !== '--worker-config' || !file || rest.length > 0) {
    (args.includes('--help') || args.includes('-h') ? stdout : stderr).write(USAGE);
    return Exit.USAGE;
  }
  const text = await readFile(file, 'utf8').catch(() => undefined);
  if (text === undefined) {
    stderr.write(`Unable to read worker config at ${file}\n`);
    return Exit.CONFIG;
  }

  try {
    for await (const { name, isNew } of createInternalTopics(parseProperties(text), env))
      stdout.write(`${isNew ? 'Created internal topic' : 'Internal topic already exists'}: ${name}\n`);
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error;
    stderr.write(`${errorText(error)}\n`);
    return error instanceof ConfigError ? Exit.CONFIG : Exit.FAILURE;
  }
  stdout.write('Command executed successfully\n');
  return 0;
};
