/**
 * Builds the commands for JVM Kafka, which tests/harness/kafka-jvm installs, and for the load driver.
 *
 * They run Java directly, so that no measurement includes a shell. The flags are those of Kafka's start script, which
 * uses no class data archive.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rename } from 'node:fs/promises';
import { availableParallelism, homedir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Command } from '../process/server-process.ts';
import { runCommand } from './program.ts';
import { javaSources, kafkaJvmScript } from './repository.ts';

/** The JVM flags that kafka-run-class.sh uses for a server. */
const SERVER_FLAGS = [
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-Djava.awt.headless=true',
];
/** The heap of the Java load driver. It may run one client for each core, and each client has a buffer of 32 MiB. */
const DRIVER_HEAP = ['-Xms', '-Xmx'].map((flag) => `${flag}${Math.max(1024, 128 * availableParallelism())}m`);

export class JvmInstallation {
  readonly #home: string;
  readonly #classpath: string;

  private constructor(home: string, classpath: string) {
    this.#home = home;
    this.#classpath = classpath;
  }

  /** Installs JVM Kafka if it is missing. */
  static async open(): Promise<JvmInstallation> {
    const classpath = await runCommand({ program: kafkaJvmScript, args: ['classpath'] });
    const home = await runCommand({ program: kafkaJvmScript, args: ['home'] });
    return new JvmInstallation(home.trim(), classpath.trim());
  }

  /** Returns the command for a server class with a fixed heap, such as '1g'. */
  server(mainClass: string, heap: string, args: readonly string[]): Command {
    const logging = `-Dlog4j2.configurationFile=file:${join(this.#home, 'conf/server-log4j2.properties')}`;
    const flags = [...SERVER_FLAGS, `-Xms${heap}`, `-Xmx${heap}`, logging, '-cp', this.#classpath];
    return { program: javaProgram('java'), args: [...flags, mainClass, ...args] };
  }

  /** Returns the command for a tool's class. */
  tool(mainClass: string, args: readonly string[]): Command {
    return { program: javaProgram('java'), args: [...this.#toolFlags(), '-cp', this.#classpath, mainClass, ...args] };
  }

  /** Returns the command for the load driver; compiles it if its source has changed. */
  async driver(): Promise<Command> {
    const classes = await this.compile(javaSources);
    const classpath = `${this.#classpath}:${classes}`;
    return { program: javaProgram('java'), args: [...DRIVER_HEAP, ...this.#toolLogging(), '-cp', classpath, 'Driver'] };
  }

  /** Compiles the Java files of a directory unless their classes are cached, and returns the directory of those. */
  async compile(sourceDirectory: string, ...jars: readonly string[]): Promise<string> {
    const classpath = [this.#classpath, ...jars].join(':');
    const sources = readdirSync(sourceDirectory)
      .filter((name) => name.endsWith('.java'))
      .sort()
      .map((name) => join(sourceDirectory, name));
    const hash = createHash('sha256').update(classpath);
    for (const source of sources) hash.update(readFileSync(source));
    const cache = process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache');
    const directory = join(cache, 'skarab', `bench-classes-${hash.digest('hex').slice(0, 16)}`);
    if (existsSync(directory)) return directory;

    await mkdir(dirname(directory), { recursive: true });
    const temporary = await mkdtemp(`${directory}.`);
    await runCommand({
      program: javaProgram('javac'),
      args: ['-nowarn', '-cp', classpath, '-d', temporary, ...sources],
    });
    await rename(temporary, directory).catch((error: unknown) => {
      if (!existsSync(directory)) throw error;
    });
    return directory;
  }

  #toolFlags(): string[] {
    return ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', ...this.#toolLogging()];
  }

  #toolLogging(): string[] {
    return [`-Dlog4j2.configurationFile=file:${join(this.#home, 'conf/tool-log4j2.properties')}`];
  }
}

function javaProgram(name: string): string {
  const home = process.env['JAVA_HOME'];
  return home === undefined ? name : join(home, 'bin', name);
}
