/**
 * What a test file needs, found in the test code that it imports: third-party software, seeds, a platform, a process.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { dirname, join as joinPosix } from 'node:path/posix';
import { SOFTWARE, type Software } from '../../tests/interop/software.ts';
import { isTest } from '../check/workspace.ts';

export interface Requirements {
  /** Without JVM Kafka, which every run that installs has. */
  readonly software: readonly Software[];
  /** True if the file takes seeds from tests/harness/seeds.ts. */
  readonly isSeeded: boolean;
  /** True if the file could disturb other files in its process, or they could disturb it. */
  readonly needsOwnProcess: boolean;
}

/** Global state, mocks that outlive a test or stop all timers, and measurements of the process. */
const USES_PROCESS =
  /\b(process\.(?!execPath|roles|pid|platform|ts\b)\w|globalThis|(?<!\bt\.)mock\.(method|module)|mock\.timers|cpuTimer|node:(v8|perf_hooks|module))/;
/** A helper is loaded once, so its hooks would apply only to the first file that imports it. */
const TOP_LEVEL_HOOK = /^(before|after)(Each)?\(/m;
/** A parser would delay every run by seconds. */
const RELATIVE_IMPORT = /(?<=\b(?:from |import |import\(\s*|meta\.resolve\()')\.[^']+/g;

/** Returns a function that finds the requirements of a test file. It reads each file once. */
export function requirementsFinder(root: string): (file: string) => Requirements {
  const modules = new Map<string, { imports: string[]; software: Software[]; hasHook: boolean }>();
  const load = (file: string) => {
    const text = readFileSync(join(root, file), 'utf8');
    const imports = (text.match(RELATIVE_IMPORT) ?? [])
      .map((specifier) => joinPosix(dirname(file), specifier))
      .filter((path) => isTest(path) && existsSync(join(root, path)));
    // The name may reach the call through a variable, so every name in the file counts.
    const software = text.includes('requireThirdParty(') ? SOFTWARE.filter((name) => text.includes(`'${name}'`)) : [];
    const hasHook = TOP_LEVEL_HOOK.test(text);
    modules.set(file, { imports, hasHook, software: file === 'tests/interop/harness.ts' ? [] : software });
    return modules.get(file)!;
  };

  return (file) => {
    const reached = new Set([file]);
    for (const path of reached) for (const imported of (modules.get(path) ?? load(path)).imports) reached.add(imported);
    const software = new Set(reached.values().flatMap((path) => modules.get(path)!.software));
    const needsOwnProcess =
      reached.values().some((path) => path !== file && modules.get(path)!.hasHook) ||
      USES_PROCESS.test(readFileSync(join(root, file), 'utf8'));
    return { software: [...software], isSeeded: reached.has('tests/harness/seeds.ts'), needsOwnProcess };
  };
}

/** False if the text of a test file says that it needs what the platform lacks; see tests/harness/platforms.ts. */
export function runsOn(platform: NodeJS.Platform, text: string): boolean {
  if (/^\/\/ Needs Linux/m.test(text)) return platform === 'linux';
  return platform !== 'win32' || !/^\/\/ Needs bash/m.test(text);
}
