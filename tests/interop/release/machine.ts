/**
 * A throwaway copy of this machine with a real systemd, in which a test may install packages and use fixed ports. See
 * boot-machine.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { copyFileSync, globSync, mkdtempSync, readFileSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { TestContext } from 'node:test';
import { pollUntil } from '../cluster/harness.ts';
import { runProgram } from '../harness.ts';
import { ProgramProcess } from '../program-process.ts';

const WITHIN_MS = 300_000;
const PATH = '/usr/sbin:/usr/bin:/sbin:/bin';

export interface Machine {
  /**
   * Runs a script of bash as root in /tmp, and returns its standard output, trimmed.
   *
   * @throws Error if a command of it fails.
   */
  run(script: string): Promise<string>;
  /** Repeats a script until it succeeds. */
  until(script: string): Promise<void>;
  /** Copies a file into /tmp, and returns its path there. */
  copy(file: string): string;
}

function newCgroup(): string {
  const [mount] = execFileSync('findmnt', ['-nt', 'cgroup2', '-o', 'TARGET'], { encoding: 'utf8' }).split('\n');
  const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))![1]!;
  return mkdtempSync(join(mount!, own, 'skarab-machine-'));
}

/** Returns undefined and skips the test unless it runs as root. */
export async function bootMachine(t: TestContext): Promise<Machine | undefined> {
  if (process.getuid?.() !== 0) return void t.skip('only root can boot a copy of this machine');
  const [scratch, cgroup] = [mkdtempSync(join(tmpdir(), 'machine-')), newCgroup()];
  const boot = new ProgramProcess(t, join(import.meta.dirname, 'boot-machine'), [scratch, cgroup]);
  t.after(async () => {
    const events = async (): Promise<string> => readFileSync(join(cgroup, 'cgroup.events'), 'utf8');
    await pollUntil(events, (text) => text.includes('populated 0'), 'the machine has stopped', WITHIN_MS);
    for (const file of globSync('**/cgroup.procs', { cwd: cgroup }).sort((a, b) => b.length - a.length))
      rmdirSync(join(cgroup, file, '..'));
    rmdirSync(scratch);
  });

  // Once systemd has moved itself there, its root is the overlay. No command may run before that.
  let pid = '';
  const hasBooted = async (): Promise<boolean> => {
    if (globSync('init.scope', { cwd: cgroup }).length === 0) return false;
    const pids = readFileSync(join(cgroup, 'init.scope', 'cgroup.procs'), 'utf8').split('\n');
    pid = pids.find((one) => /^[1-9]/.test(one) && isFirstProcess(one)) ?? '';
    return pid !== '';
  };
  await boot.until(hasBooted, 'systemd runs', WITHIN_MS);

  const execute = (script: string) => {
    const shell = ['env', '-i', '--chdir=/tmp', `PATH=${PATH}`, 'bash', '-euo', 'pipefail', '-c', script];
    return runProgram('nsenter', ['--target', pid, '--all', '--root', '--wd', ...shell], { timeoutMs: WITHIN_MS });
  };

  const machine: Machine = {
    async run(script) {
      const { code, stdout, stderr } = await execute(script);
      assert.equal(code, 0, `${script}\n${stdout}${stderr}`);
      return stdout.trim();
    },
    until: (script) => boot.until(async () => (await execute(script)).code === 0, script, WITHIN_MS),
    copy(file) {
      copyFileSync(file, `/proc/${pid}/root/tmp/${basename(file)}`);
      return `/tmp/${basename(file)}`;
    },
  };
  await machine.until('systemctl is-active basic.target');
  return machine;
}

function isFirstProcess(pid: string): boolean {
  try {
    return /^NSpid:.*\t1$/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}
