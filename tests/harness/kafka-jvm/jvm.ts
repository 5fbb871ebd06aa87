/**
 * Runs JVM Kafka for tests and tools: its scripts, its broker, and Java programs compiled against it.
 *
 * The script `kafka-jvm` installs it. Without it, a `*.jvm.test.ts` is skipped, or fails if CI=true.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { getOrInsert } from '@skarab/base';
import { type BrokerProcess, type StartBrokerOptions, startBrokerProcess } from './broker.ts';
import { type RunOptions, runProgram, type ToolResult } from './program.ts';
import { ToolServer } from './tool-server.ts';

export { type BrokerProcess, type Distribution, type StartBrokerOptions, startBrokerProcess } from './broker.ts';
export type { RunOptions, ToolResult } from './program.ts';
export { runProgram, writeProperties } from './program.ts';
export type { ToolServer } from './tool-server.ts';

/** The part of node:test's context that skipping needs. */
export interface SkippableTest {
  skip(message?: string): void;
}

const script = join(dirname(fileURLToPath(import.meta.url)), 'kafka-jvm');
const run = promisify(execFile);

export class KafkaJvm {
  readonly home: string;
  readonly libs: string;
  readonly classpath: string;
  readonly java: string;
  readonly javac: string;

  constructor(home: string, classpath: string) {
    this.home = home;
    this.libs = join(home, 'libs');
    this.classpath = classpath;
    const javaHome = process.env['JAVA_HOME'];
    this.java = javaHome === undefined ? 'java' : join(javaHome, 'bin', 'java');
    this.javac = javaHome === undefined ? 'javac' : join(javaHome, 'bin', 'javac');
  }

  /**
   * Returns the path of a script; `bin('topics')`, `bin('kafka-topics')` and `bin('kafka-topics.sh')` are equivalent.
   */
  bin(name: string): string {
    const plain = name.replace(/\.sh$/, '');
    for (const candidate of [plain, `kafka-${plain}`]) {
      const path = join(this.home, 'bin', `${candidate}.sh`);
      if (existsSync(path)) return path;
    }
    throw new Error(`JVM Kafka has no tool named ${name}`);
  }

  /**
   * Runs a script and resolves with its output and exit code.
   *
   * @throws Error if the script times out or cannot be started.
   */
  run(tool: string, args: readonly string[], options: RunOptions = {}): Promise<ToolResult> {
    return runProgram(this.bin(tool), args, options);
  }

  /** Runs a class with Kafka's class path, followed by `classes` (see `compile`). */
  runClass(
    name: string,
    args: readonly string[],
    options: RunOptions & { classes?: string } = {},
  ): Promise<ToolResult> {
    const env = options.classes === undefined ? options.env : { ...options.env, CLASSPATH: options.classes };
    return runProgram(this.bin('kafka-run-class'), [name, ...args], env === undefined ? options : { ...options, env });
  }

  /**
   * Compiles a Java file against Kafka and returns the directory of its classes, which is cached by the file's content.
   */
  async compile(javaFile: string): Promise<string> {
    const source = await readFile(javaFile);
    const hash = createHash('sha256').update(source).digest('hex').slice(0, 16);
    const compiled = join(this.home, 'compiled');
    const directory = join(compiled, `${basename(javaFile, '.java')}-${hash}`);
    if (existsSync(directory)) return directory;
    await mkdir(compiled, { recursive: true });
    const fresh = await mkdtemp(`${directory}.`);

    try {
      const { code, stderr } = await runProgram(
        this.javac,
        ['-nowarn', '-cp', this.classpath, '-d', fresh, javaFile],
        {},
      );
      if (code !== 0) throw new Error(`javac ${javaFile} failed:\n${stderr}`);
      await rename(fresh, directory).catch((error: NodeJS.ErrnoException) => {
        if (!existsSync(directory)) throw error;
      });
    } finally {
      await rm(fresh, { recursive: true, force: true });
    }

    return directory;
  }

  /** Starts a single node on free ports. */
  startBroker(options: StartBrokerOptions = {}): Promise<BrokerProcess> {
    return startBrokerProcess(this, options);
  }

  /** Returns a JVM that runs many tools, one after the other. The caller must close it. */
  toolServer(): ToolServer {
    return new ToolServer(this);
  }
}

/** The release that Skarab implements, or the one before it, which is for upgrades and MirrorMaker. */
type Release = 'current' | 'previous';

const installations = new Map<Release, Promise<KafkaJvm | string>>();

/**
 * Returns JVM Kafka. If it is not installed, skips the test and returns undefined.
 *
 * @throws Error if CI=true.
 */
export async function requireKafkaJvm(t?: SkippableTest, release: Release = 'current'): Promise<KafkaJvm | undefined> {
  const found = await getOrInsert(installations, release, () => findInstallation(release));
  if (typeof found !== 'string') return found;
  if (process.env['CI'] === 'true') throw new Error(found);
  t?.skip(found);
  return undefined;
}

/** Returns JVM Kafka or, if it is not installed, what to do. */
async function findInstallation(release: Release): Promise<KafkaJvm | string> {
  const ask = (command: string) => run(script, release === 'previous' ? ['--previous', command] : [command]);
  try {
    await ask('installed');
    const { stdout } = await ask('classpath');
    const home = (await ask('home')).stdout.trim();
    return new KafkaJvm(home, stdout.trim());
  } catch {
    return 'JVM Kafka is not installed, or its installation is out of date. Run: npm run test:install -- kafka';
  }
}
