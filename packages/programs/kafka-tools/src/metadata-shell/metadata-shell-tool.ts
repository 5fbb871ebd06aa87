/** `skarab metadata-shell` and `kafka-metadata-shell.sh`. Source: org.apache.kafka.shell.MetadataShell. */
import { KAFKA_VERSION } from '@skarab/base';
import { errorText } from '@skarab/command-line';
import { outputsOf } from '../json-output.ts';
import type { KafkaTool } from '../kafka-tool.ts';

const options = {
  snapshot: {
    value: 'FILE',
    short: 's',
    required: true,
    help: 'A snapshot (.checkpoint) or segment (.log) in __cluster_metadata-0.',
  },
  json: { help: 'Print the path and content of each node as a JSON object, and all text on standard error.' },
} as const;

export const metadataShellTool: KafkaTool<keyof typeof options> = {
  name: 'metadata-shell',
  summary: 'look at the metadata in a snapshot like at files',
  description: [
    'Works on a file, without a broker. Runs the command cat, find, ls or tree; without one, it asks for commands.',
    'Paths may contain *, ? and {a,b}.',
  ],
  examples: [
    'skarab metadata-shell --snapshot data/__cluster_metadata-0/00000000000000000000.log tree /image/topics/byName/orders',
    'skarab metadata-shell --snapshot data/__cluster_metadata-0/00000000000000000000.log',
  ],
  intro: 'Shows the metadata in a snapshot.',
  options,
  words: { name: 'command' },
  async run(context) {
    const { args, readLines } = context;
    const { text: stdout, printJson } = outputsOf(context);
    const onNode = args.has('json') ? printJson : undefined;

    const [{ readImage }, { metadataTree }, { MetadataShell }, { SHELL_COMMANDS, SINGLE_COMMANDS }] = await Promise.all(
      [
        import('./read-image.ts'),
        import('./metadata-tree.ts'),
        import('./metadata-shell.ts'),
        import('./shell-commands.ts'),
      ],
    );
    const isInteractive = args.words.length === 0;
    if (isInteractive) stdout.write('Loading...\n');

    const tree = metadataTree(readImage(args.value('snapshot')!), KAFKA_VERSION);
    if (!isInteractive) {
      new MetadataShell(tree, SINGLE_COMMANDS, { write: (text) => stdout.write(text) }, onNode).run(args.words);
      return 0;
    }

    stdout.write('Starting...\n[ Kafka Metadata Shell ]\n');
    const shell = new MetadataShell(tree, SHELL_COMMANDS, stdout, onNode);
    for await (const line of readLines({ prompt: '>> ', complete: (line) => shell.complete(line) })) {
      shell.runLine(line);
      if (shell.isEnded) break;
    }

    return 0;
  },
  failure: (error) => ({ stderr: `Unexpected error: ${errorText(error)}\n`, code: 1 }),
};
