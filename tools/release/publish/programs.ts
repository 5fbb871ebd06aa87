/** Runs the programs that sign and upload. Secrets reach them in files or variables, never in arguments. */
import { execFile } from 'node:child_process';

const TIMEOUT_MS = 20 * 60_000;
const MAX_OUTPUT_BYTES = 256 * 1024 * 1024;

interface RunOptions {
  readonly input?: string;
  /** Added to the environment of this process. */
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
}

/**
 * Resolves with the program's standard output.
 *
 * @throws Error with all its output if it fails.
 */
export function run(program: string, args: readonly string[], options: RunOptions = {}): Promise<string> {
  const { input = '', env, cwd } = options;
  const settings = { env: { ...process.env, ...env }, cwd, timeout: TIMEOUT_MS, maxBuffer: MAX_OUTPUT_BYTES };

  return new Promise((resolve, reject) => {
    const child = execFile(program, args, settings, (error, stdout, stderr) => {
      if (error === null) return resolve(stdout);
      if (error.code === 'ENOENT') return reject(new Error(`${program} is not on the PATH. Install it.`));
      const outcome = error.killed ? 'has timed out' : 'has failed';
      reject(new Error(`${program} ${args.join(' ')} ${outcome}:\n${stderr}${stdout}`.trim()));
    });
    // A program may exit without reading its input.
    child.stdin!.on('error', () => {}).end(input);
  });
}

/** Resolves with undefined if a lookup fails with the message for "not found". Any other failure stays a failure. */
export async function unlessMissing(lookup: Promise<string>, notFound: RegExp): Promise<string | undefined> {
  try {
    return await lookup;
  } catch (error) {
    if (notFound.test((error as Error).message)) return undefined;
    throw error;
  }
}

/** @throws Error if the variable is unset or empty, which is how a workflow passes a missing secret. */
export function requireVariable(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set. See tools/release/publish/README.md.`);
  return value;
}
