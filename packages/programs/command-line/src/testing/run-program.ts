/** Runs a program of this package as a function and collects its output. */
import type { Program, ProgramContext } from '../program.ts';

export interface Outcome {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export async function runProgram(
  program: Program,
  args: readonly string[],
  {
    env = {},
    input = [],
    endRequested = new Promise<string>(() => {}),
    onHangup = () => {},
  }: Partial<Pick<ProgramContext, 'endRequested' | 'onHangup'>> & {
    env?: Record<string, string>;
    input?: readonly string[];
  } = {},
): Promise<Outcome> {
  const written = { stdout: '', stderr: '' };
  const output = (name: keyof typeof written) => ({ write: (text: string) => (written[name] += text) });
  async function* readLines() {
    yield* input;
  }

  const code = await program({
    args,
    env,
    stdout: output('stdout'),
    stderr: output('stderr'),
    readLines,
    endRequested,
    onHangup,
  });
  return { code, ...written };
}
