/**
 * Runs the shell commands of a guide as they are printed, on simulated machines.
 *
 * Every `bash` block runs, in order, and must succeed. If a `text` block follows it, the output must contain those
 * lines in that order; `…` matches anything, and the amount of white space does not matter. A first line such as
 * `# On each node` selects the machines. A comment `<!-- test: MODE -->` before the block changes how it runs:
 *
 * - `retry` repeats it until it succeeds, for a state that the reader is told to wait for.
 * - `fails` expects an exit code other than 0.
 * - `background` leaves it running once it has printed the expected output, as in a second terminal.
 * - `setup` leaves it to tests/long/guide-setup.test.ts, because it downloads, builds a release, or needs root.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { eventually, until } from './eventually.ts';

export const root = join(import.meta.dirname, '../..');

export interface Step {
  /** The heading above the block. */
  readonly section: string;
  readonly mode: string | undefined;
  readonly commands: string;
  readonly output: string;
}

/** Pairs of a printed host, port or directory and its replacement. They are applied in order. */
export type Substitutions = readonly (readonly [string | RegExp, string])[];

const HEADING_OR_BLOCK =
  /^#+ (?<heading>.*)$|^(?:<!-- test: (?<mode>\w+)[^>]*-->\n+)?```(?<language>\w*)\n(?<code>[\s\S]*?)^```$/gm;

/** Returns the first block of a language in a Markdown file, whose path is relative to the repository. */
export function readProgram(path: string, language: string): string {
  return readFileSync(join(root, path), 'utf8').split(`\`\`\`${language}\n`)[1]!.split('```')[0]!;
}

/** Returns the `bash` blocks of a Markdown file, whose path is relative to the repository. */
export function readSteps(path: string): Step[] {
  const steps: Step[] = [];
  let section = '';
  let followsCommands = false;

  for (const { groups } of readFileSync(join(root, path), 'utf8').matchAll(HEADING_OR_BLOCK)) {
    const { heading, mode, language, code = '' } = groups!;
    section = heading ?? section;
    if (language === 'bash') steps.push({ section, mode, commands: code, output: '' });
    if (language === 'text' && followsCommands) steps.push({ ...steps.pop()!, output: code });
    followsCommands = language === 'bash';
  }

  assert.notEqual(steps.length, 0, `${path} has no commands`);
  return steps;
}

/**
 * Replacement commands that isolate the simulated machines. `ps` lists only the processes of its machine, or
 * `kafka-server-stop.sh` would stop the nodes of other tests. `scp FILE… HOST:PATH` copies into the home directory of
 * that machine.
 */
const STAND_INS = {
  ps: 'exec /bin/ps ww -s "$(cut -c2- "$HOME/.sessions")" -o pid=,args=',
  scp: `for target; do :; done; exec cp "\${@:1:$#-1}" "$HOME/../\${target/://}"`,
};

/** A home directory and a shell, whose variables and working directory last from one block to the next. */
export class Machine {
  readonly home: string;
  readonly #substitutions: Substitutions;
  /** Each block runs in a session of its own, which also contains the daemons that it starts. */
  #sessions: number[] = [];
  #stepCount = 0;

  /** In a replacement, `~` stands for the home directory. */
  constructor(home: string, substitutions: Substitutions) {
    this.home = home;
    this.#substitutions = substitutions.map(([printed, actual]) => [printed, actual.replace('~', home)]);

    mkdirSync(join(home, '.bin'), { recursive: true });
    for (const [name, script] of Object.entries(STAND_INS))
      writeFileSync(join(home, '.bin', name), `#!/usr/bin/env bash\n${script}\n`, { mode: 0o755 });
    writeFileSync(join(home, '.state'), 'PATH=~/.bin:$PATH');
  }

  async run(step: Step): Promise<void> {
    if (step.mode === 'retry') await eventually(() => this.#runOnce(step), step.commands);
    else if (step.mode !== 'setup') await this.#runOnce(step);
  }

  /** Runs commands that are not printed in the guide, such as a fault or an additional check. */
  shell(commands: string, output = ''): Promise<void> {
    return this.#runOnce({ section: 'the test', mode: undefined, commands, output });
  }

  /** Kills every process that was started on this machine. */
  powerOff(): void {
    this.#signalAll('SIGKILL');
  }

  /** Presses Ctrl-C in every terminal, and waits until all processes have exited. */
  async interrupt(): Promise<void> {
    this.#signalAll('SIGINT');
    await until(() => {
      this.#signalAll(0);
      return this.#sessions.length === 0;
    });
  }

  /** Also forgets the sessions that have ended, because the system may reuse their IDs. Signal 0 does only that. */
  #signalAll(signal: NodeJS.Signals | 0): void {
    this.#sessions = this.#sessions.filter((session) => {
      try {
        return process.kill(-session, signal);
      } catch {
        return false;
      }
    });
  }

  async #runOnce({ section, mode, commands, output }: Step): Promise<void> {
    const script = join(this.home, `.step-${this.#stepCount++}`);
    const saveState = `{ export -p; printf 'cd %q' "$PWD"; } > ~/.state`;
    writeFileSync(script, `source ~/.state; set -aeo pipefail\n${this.#substitute(commands)}\n${saveState}\n`);

    // Write to a file, because a pipe would stay open for as long as a daemon runs.
    const log = openSync(`${script}.log`, 'w');
    const env = { ...process.env, HOME: this.home };
    // The shell records its session itself, because its first command may already call `ps`.
    const args = ['-c', 'printf ,%s $$ >> .sessions; exec bash "$0"', script];
    const shell = spawn('bash', args, { cwd: this.home, env, detached: true, stdio: ['ignore', log, log] });
    closeSync(log);
    this.#sessions.push(shell.pid!);

    const printed = (): string => readFileSync(`${script}.log`, 'utf8');
    const failure = (what: string): string => `${section}: ${what}\n${commands}\nThe output was:\n${printed()}`;
    const expected = this.#substitute(output);
    const checkOutput = (): void => assert.ok(containsLines(printed(), expected), failure(`expected\n${output}\nfrom`));
    if (mode === 'background') return eventually(checkOutput, commands);

    const [code] = await once(shell, 'exit');
    this.#signalAll(0);
    assert.equal(code !== 0, mode === 'fails', failure(`exit code ${code} from`));
    checkOutput();
  }

  #substitute(text: string): string {
    return this.#substitutions.reduce((result, [printed, actual]) => result.replaceAll(printed, () => actual), text);
  }
}

/** True if each expected line occurs in a line of the output, in the same order. */
function containsLines(output: string, expected: string): boolean {
  const lines = (text: string): string[] => text.split('\n').map((line) => line.trim().replace(/\s+/g, ' '));
  const missing = lines(expected)
    .filter((line) => line !== '')
    .map((line) => new RegExp(line.split('…').map(RegExp.escape).join('.*')));

  for (const line of lines(output)) if (missing[0]?.test(line)) missing.shift();
  return missing.length === 0;
}

/** Returns a function that creates machines, by host name. Their processes and files are removed after the test. */
export function machineFactory(t: TestContext): (host: string, substitutions: Substitutions) => Machine {
  const directory = mkdtempSync(join(tmpdir(), 'guide-'));
  const machines: Machine[] = [];
  const powerOff = (): void => {
    for (const machine of machines) machine.powerOff();
  };

  process.once('exit', powerOff);
  t.after(() => {
    powerOff();
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
  });

  return (host, substitutions) => {
    machines.push(new Machine(join(directory, host), substitutions));
    return machines.at(-1)!;
  };
}
