/** Rejects code in tests that makes their result depend on chance or on the speed of the machine. */
import { blankLiterals, lineOf } from './source-text.ts';
import { type Finding, isTest, typeScriptFiles, type Workspace } from './workspace.ts';

interface Pattern {
  readonly pattern: RegExp;
  /** The pattern also applies to helpers, and not only to test files. */
  readonly inHelpers: boolean;
  readonly advice: string;
}

const PAUSE = /await (?:sleep|quietPeriod|simulateDelay|Promise\.race\(.*\bsleep|new Promise\(.*\bsetTimeout)\(/.source;

/** The shapes of a loop that waits for a state. A loop that paces a load has none of them. */
const POLLING_LOOPS = [
  // A loop whose body is only a pause.
  String.raw`\b(?:while|for) \(.*\)\s+${PAUSE}`,
  // A loop that awaits in its condition, and pauses within its first lines.
  String.raw`\bwhile \(.*\bawait\b.*\{\n(?:.*\n){0,4}? *${PAUSE}`,
  // A loop that sleeps in its header or has a deadline, or a private copy of our polling functions.
  String.raw`\bfor \(.*; await sleep\(`,
  String.raw`\bnow\(\) [<>]=? deadline`,
  String.raw`\b(?:function|const) (?:eventually|until|waitFor)(?:[(<]| = async)`,
];

/** Helpers may sleep, because they generate load and inject faults. */
const PATTERNS: readonly Pattern[] = [
  {
    pattern: /\bsetTimeout\b[^;]*\} from 'node:timers\/promises'|\bsetTimeout\(resolve\b|\bsleep\(systemClock\b/g,
    inHelpers: false,
    advice: 'sleeps: wait with tests/harness/eventually.ts, or name the purpose with tests/harness/delays.ts',
  },
  {
    pattern: new RegExp(POLLING_LOOPS.join('|'), 'g'),
    inHelpers: true,
    advice: 'polls: use tests/harness/eventually.ts',
  },
  {
    pattern: /\bMath\.random\b|\bseededRandom\(Date\b|\b(?:\w*[sS]eed|SEED) = Date\b|\benv\['\w*SEEDS?'\]/g,
    inHelpers: true,
    advice: 'has randomness or a seed of its own: use seededRandom with tests/harness/seeds.ts',
  },
];

/**
 * Tools are not tests. Examples and tests of the published packages cannot import the harness, and benchmarks neither
 * pass nor fail.
 */
const EXEMPT =
  /^(?:tools|examples)\/|\/speed\/|^tests\/(?:harness\/eventually|system\/published\/(?:kafkajs|libraries))\.ts$/;

export function checkDeterministicTests(workspace: Workspace): Finding[] {
  const files = typeScriptFiles(workspace).filter(({ path }) => isTest(path) && !EXEMPT.test(path));
  return files.flatMap((file) => {
    const { path, text } = file;
    const code = blankLiterals(file, true);
    return PATTERNS.filter(({ inHelpers }) => inHelpers || path.endsWith('.test.ts')).flatMap(({ pattern, advice }) =>
      Array.from(
        code.matchAll(pattern),
        ({ index }): Finding => ({ where: `${path}:${lineOf(text, index)}`, what: advice }),
      ),
    );
  });
}
