/** Runs the commands of the shell on a tree of metadata. Source: org.apache.kafka.shell. */
import { type Output, UsageError } from '@skarab/command-line';
import { type CommandLine, commandLineHelp, parseCommandLine } from '../command-line.ts';
import type { Outputs } from '../json-output.ts';
import { type FoundNode, findNodes, nodesIn } from './find-nodes.ts';
import { listingLines } from './listing.ts';
import type { MetadataNode } from './metadata-tree.ts';

/** Maps each command to the number of levels that it shows below the nodes in its arguments. */
const DEPTHS: Readonly<Record<string, number>> = { cat: 0, ls: 1, find: Infinity, tree: Infinity };

export class MetadataShell {
  readonly #root: MetadataNode;
  readonly #commands: CommandLine;
  readonly #stdout: Output;
  readonly #printJson: Outputs['printJson'] | undefined;
  readonly #history: string[] = [];
  #directory = '/';
  #isEnded = false;

  /** `printJson` receives an object for each node that a command shows. */
  constructor(root: MetadataNode, commands: CommandLine, stdout: Output, printJson?: Outputs['printJson']) {
    this.#root = root;
    this.#commands = commands;
    this.#stdout = stdout;
    this.#printJson = printJson;
  }

  /** Whether `exit` was called. */
  get isEnded(): boolean {
    return this.#isEnded;
  }

  runLine(line: string): void {
    if (line.trim() !== '' && line !== this.#history.at(-1)) this.#history.push(line);
    this.run(wordsOf(line));
  }

  /** Runs a command. If the command is invalid, this prints the problem. */
  run(words: readonly string[]): void {
    if (words.every((word) => word === '')) return;
    try {
      const args = parseCommandLine(this.#commands, words);
      if (args.has('help')) this.#stdout.write(commandLineHelp(this.#commands, args.command));
      else if (args.command !== words[0])
        throw new UsageError(`invalid choice: '${words[0]}': did you mean '${args.command}'?`);
      else this.#call(args.command!, args.words);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.#print(error.message);
    }
  }

  /** Completes the last word of a line: returns the possible words, and the part of the line that they replace. */
  complete(line: string): [string[], string] {
    const [, before = '', word = ''] = /^(.*\s)?(\S*)$/.exec(line) ?? [];
    const command = before.trim().split(/\s+/)[0]!;
    let words: string[] = [];
    if (command === '' || command === 'man') words = Object.keys(this.#commands.commands).map((name) => `${name} `);
    else if (this.#commands.commands[command]?.words?.name.match(/^(?:target|path)/)) {
      const parent = word.slice(0, word.lastIndexOf('/') + 1);
      const nodes = findNodes(this.#root, this.#directory, parent || '.').flatMap(({ node }) => nodesIn(node));
      words = nodes.map(([name, node]) => `${parent}${name}${typeof node === 'string' ? ' ' : '/'}`);
    }
    return [words.filter((candidate) => candidate.startsWith(word)), word];
  }

  #print(line: string): void {
    this.#stdout.write(`${line}\n`);
  }

  // biome-ignore lint/complexity/noExcessiveCognitiveComplexity: it has a case for each command
  #call(command: string, words: readonly string[]): void {
    const paths = words.filter((word) => word !== '');
    const depth = DEPTHS[command];
    if (this.#printJson !== undefined && depth !== undefined)
      for (const target of paths.length === 0 ? ['.'] : paths)
        for (const { path, node } of findNodes(this.#root, this.#directory, target))
          for (const object of nodeObjects(path, node, depth)) this.#printJson(object);

    switch (command) {
      case 'cat':
        for (const path of words) {
          for (const { node } of this.#find(`cat: ${path}: No such file or directory.`, path))
            this.#print(typeof node === 'string' ? node : `cat: ${path}: Is a directory`);
        }
        break;
      case 'cd':
        for (const { path, node } of this.#find(`cd: ${words[0]}: no such directory.`, words[0] ?? '/')) {
          if (typeof node === 'string') this.#print(`cd: ${words[0]}: not a directory.`);
          else this.#directory = path;
        }
        break;
      case 'exit':
        this.#isEnded = true;
        break;
      case 'find':
        for (const path of paths.length === 0 ? ['.'] : paths)
          for (const { node } of this.#find(`find: ${path}: no such file or directory.`, path))
            this.#printPaths(path, node);
        break;
      case 'help':
        this.#stdout.write(commandLineHelp(this.#commands, undefined));
        break;
      case 'history':
        this.#printHistory(Number(words[0] ?? this.#history.length));
        break;
      case 'ls': {
        const found = (paths.length === 0 ? ['.'] : paths).flatMap((path) =>
          this.#find(`ls: ${path}: no such file or directory.`, path),
        );
        for (const line of listingLines(found, this.#stdout.columns)) this.#print(line);
        break;
      }
      case 'man':
        if (Object.hasOwn(this.#commands.commands, words[0]!))
          this.#stdout.write(commandLineHelp(this.#commands, words[0]));
        else this.#print(`man: unknown command ${words[0]}. Type help to get a list of commands.`);
        break;
      case 'pwd':
        this.#print(this.#directory);
        break;
      case 'tree':
        for (const path of words)
          for (const { node } of this.#find(`tree: ${path}: No such file or directory.`, path))
            this.#printTree(node, '');
    }
  }

  /** Returns the nodes that match a path, and prints `complaint` if there are none. */
  #find(complaint: string, path: string): FoundNode[] {
    const found = findNodes(this.#root, this.#directory, path);
    if (found.length === 0) this.#print(complaint);
    return found;
  }

  #printPaths(path: string, node: MetadataNode): void {
    this.#print(path);
    for (const [name, child] of nodesIn(node)) this.#printPaths(`${path === '/' ? '' : path}/${name}`, child);
  }

  #printTree(node: MetadataNode, indent: string): void {
    if (typeof node === 'string') this.#print(indent + node);
    for (const [name, child] of nodesIn(node)) {
      this.#print(`${indent}${name}:`);
      this.#printTree(child, `${indent}  `);
    }
  }

  #printHistory(count: number): void {
    const first = Math.max(0, this.#history.length - Math.max(0, count));
    for (const [at, line] of this.#history.slice(first).entries())
      this.#print(`${String(first + at).padStart(5)}  ${line}`);
  }
}

/** Yields a node and its descendants, up to `depth` levels below it. Directories have no content. */
function* nodeObjects(path: string, node: MetadataNode, depth: number): Generator<object> {
  yield { path, content: typeof node === 'string' ? node : null };
  if (depth === 0) return;
  for (const [name, child] of nodesIn(node))
    yield* nodeObjects(`${path === '/' ? '' : path}/${name}`, child, depth - 1);
}

/** Splits a line at spaces, except for those in quotes or after a backslash. */
function wordsOf(line: string): string[] {
  const words = line.match(/(?:\\.|'[^']*'?|"(?:\\.|[^"\\])*"?|[^\s\\'"])+/g) ?? [];
  return words.map((word) =>
    word.replace(
      /\\(.)|'([^']*)'?|"((?:\\.|[^"\\])*)"?/g,
      (_, escaped, single, double) => escaped ?? single ?? double.replace(/\\(.)/g, '$1'),
    ),
  );
}
