export { javaException } from './java-exception.ts';
export { type FormatDirectories, loadFormatter } from './storage/load-formatter.ts';
export { KAFKA_TOOLS, scriptOf } from './tools.ts';
