/**
 * `skarab storage` and `kafka-storage.sh`. Source: kafka.tools.StorageTool.
 *
 * @skarab/metadata writes the files of a formatted directory.
 */

import { randomUuid, systemRandom } from '@skarab/base';
import { errorText } from '@skarab/command-line';
import { javaException } from '../java-exception.ts';
import { outputsOf } from '../json-output.ts';
import type { KafkaTool, ToolContext } from '../kafka-tool.ts';
import { TerseFailure } from '../terse-failure.ts';
import type { ToolArguments } from '../tool-arguments.ts';
import { STORAGE_COMMANDS } from './commands.ts';
import type { FormatArguments } from './format-request.ts';
import type { FormatDirectories } from './load-formatter.ts';

export function storageTool(loadFormatter: () => Promise<FormatDirectories>): KafkaTool {
  return {
    name: 'storage',
    summary: 'format log directories, and show what they contain',
    description: ['Works on the log directories of a stopped node, which its server.properties names.'],
    examples: ['skarab storage format -c server.properties -t "$(skarab storage random-uuid)" --standalone'],
    intro: 'The Kafka storage tool.',
    options: {},
    commands: STORAGE_COMMANDS,
    run: (context) => runCommand(context, loadFormatter),
    failure: (error) => ({ stderr: `${explain(error)}\n`, code: 1 }),
  };
}

async function runCommand(context: ToolContext, loadFormatter: () => Promise<FormatDirectories>): Promise<number> {
  const { args, env } = context;
  const outputs = outputsOf(context);
  const { text, printJson } = outputs;

  switch (args.command) {
    case 'random-uuid': {
      const uuid = randomUuid(systemRandom.bytes);
      text.write(`${uuid}\n`);
      printJson({ uuid });
      return 0;
    }
    case 'version-mapping': {
      const { printVersionMapping } = await import('./feature-tables.ts');
      printVersionMapping(args.value('release-version'), outputs);
      return 0;
    }
    case 'feature-dependencies': {
      const { printFeatureDependencies } = await import('./feature-tables.ts');
      printFeatureDependencies(args.values('feature'), outputs);
      return 0;
    }
  }

  const [{ readConfig }, { formatRequest, logDirectoriesOf }, { storageInfo, storageInfoCode, storageInfoText }] =
    await Promise.all([
      import('@skarab/command-line/read-config'),
      import('./format-request.ts'),
      import('./storage-info.ts'),
    ]);

  const config = await readConfig(args.value('config')!, env);
  if (args.command === 'info') {
    const info = storageInfo(logDirectoriesOf(config));
    text.write(storageInfoText(info));
    printJson(info);
    return storageInfoCode(info);
  }

  const request = formatRequest(config, formatArguments(args), () => randomUuid(systemRandom.bytes));
  const formatDirectories = await loadFormatter();
  await formatDirectories(request, (line) => text.write(`${line}\n`));
  printJson({ clusterId: request.clusterId, ...storageInfo(logDirectoriesOf(config)) });
  return 0;
}

function formatArguments(args: ToolArguments): FormatArguments {
  const initialControllers = args.value('initial-controllers');
  const releaseVersion = args.value('release-version');
  return {
    clusterId: args.value('cluster-id')!,
    standalone: args.has('standalone'),
    noInitialControllers: args.has('no-initial-controllers'),
    ...(initialControllers !== undefined && { initialControllers }),
    ignoreFormatted: args.has('ignore-formatted'),
    ...(releaseVersion !== undefined && { releaseVersion }),
    ...(args.has('add-scram') && { scramCredentials: args.values('add-scram') }),
    features: args.values('feature'),
  };
}

/** Describes an error in one line, with Kafka's text where Kafka has one. */
function explain(error: unknown): string {
  if (error instanceof TerseFailure) return error.message;
  const java = javaException(error);
  if (java !== undefined) return `Exception in thread "main" ${java}`;
  return errorText(error);
}
