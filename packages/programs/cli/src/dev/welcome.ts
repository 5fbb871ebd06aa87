/**
 * The message that `skarab dev` prints once the node is running. It suggests first steps that need no further
 * installation.
 */

import type { Environment } from '@skarab/command-line';
import type { DevService } from './dev-services.ts';

/** Returns what the user must type to run this program again. */
export function programName(env: Environment): string {
  if (env['npm_package_name'] === 'skarab-workspace') return 'bin/skarab';
  return env['npm_command'] === undefined ? 'skarab' : 'npx skarab';
}

/** `where` completes the sentence `Records are …`. */
export function welcome(
  bootstrapServers: string,
  where: string,
  services: readonly DevService[],
  program: string,
  hasDemo: boolean,
): string {
  const lines = services
    .toSorted((a, b) => Number(b.definition.isAlwaysInDev ?? false) - Number(a.definition.isAlwaysInDev ?? false))
    .map(({ definition, service }) => `The ${definition.title} is at ${service.url}.\n`);
  const topic = `--bootstrap-server ${bootstrapServers} --topic hello`;
  const shop = hasDemo
    ? 'A small shop is at work. Follow its topic orders, and see why its group invoicing is behind.'
    : `To see a small shop at work: ${program} dev --all --demo`;

  return `
Skarab is running at ${bootstrapServers}. Records are ${where}. Press Ctrl-C to stop.
${lines.join('')}
Write a record and read it, in another terminal:

  echo 'Hello, Kafka!' | ${program} produce ${topic}
  ${program} consume ${topic} --from-beginning --max-messages 1

${shop}
To run your tests with a broker of their own: ${program} dev -- npm test
All Kafka clients and tools work as well, such as kafkajs, or kcat -C -b ${bootstrapServers} -t hello

`;
}
