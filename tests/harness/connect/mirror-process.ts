/**
 * Runs MirrorMaker 2 as a child process, with the script of JVM Kafka or of Skarab. The exit of the parent process
 * kills it.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Distribution } from '../kafka-jvm/jvm.ts';

export interface MirrorProcess {
  /** Returns what the process has printed. */
  log(): string;
  /** Sends a signal, by default SIGTERM, and resolves with the exit code when the process has ended. */
  stop(signal?: NodeJS.Signals): Promise<number | null>;
}

/** Does not wait for the start, because MirrorMaker has no endpoint that would show it. */
export function startMirrorProcess(distribution: Distribution, file: string): MirrorProcess {
  const jvmOptions = {
    KAFKA_HEAP_OPTS: '-Xms128M -Xmx512M',
    KAFKA_JVM_PERFORMANCE_OPTS: '-XX:+UseSerialGC -XX:TieredStopAtLevel=1',
  };
  const env = { ...jvmOptions, ...process.env };
  const child = spawn(distribution.bin('connect-mirror-maker'), [file], { stdio: ['ignore', 'pipe', 'pipe'], env });
  const chunks: Buffer[] = [];
  for (const output of [child.stdout, child.stderr]) output.on('data', (chunk: Buffer) => chunks.push(chunk));

  const kill = (): void => void child.kill('SIGKILL');
  process.once('exit', kill);
  const ended = once(child, 'close').finally(() => process.off('exit', kill));
  return {
    log: () => Buffer.concat(chunks).toString(),
    stop: async (signal = 'SIGTERM') => {
      child.kill(signal);
      return (await ended)[0];
    },
  };
}
