export { JavaPattern } from './java-pattern.ts';
export { PatternLimitError } from './matcher.ts';
