/**
 * Breaks each rule in `rules.txt` and checks that its test fails. Files stay unchanged: the test loads the broken
 * source from memory.
 *
 * Usage: node tools/mutate/main.ts [WORD…]
 *   WORD…    only rules whose description, file or test contains one of these
 *
 * Exits with code 1 if a test times out, if it passes although its rule is broken, or if the code of a rule has changed
 * so that it can't be broken.
 */
import { findDetectingTest, InconclusiveError, readRules } from './detection.ts';

const words = process.argv.slice(2);
const rules = readRules().filter(
  ({ rule, file, test }) => words.length === 0 || words.some((word) => `${rule} ${file} ${test}`.includes(word)),
);
let failures = 0;
for (const rule of rules) {
  try {
    const detectedBy = await findDetectingTest(rule);
    if (detectedBy === null) failures++;
    console.log(
      detectedBy === null ? `NOT DETECTED  ${rule.rule} (${rule.test})` : `detected      ${rule.rule}: ${detectedBy}`,
    );
  } catch (error) {
    failures++;
    const verdict = error instanceof InconclusiveError ? 'INCONCLUSIVE' : 'FAILED';
    console.log(`${verdict.padEnd(14)}${rule.rule}: ${(error as Error).message}`);
  }
}
console.log(`${rules.length} rules broken, ${failures} not detected`);
if (failures > 0 || rules.length === 0) process.exitCode = 1;
