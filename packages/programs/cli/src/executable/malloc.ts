import { loadLibc } from '@skarab/base';

const M_TRIM_THRESHOLD = -1;
const M_ARENA_MAX = -8;

/**
 * Gives glibc's allocator the settings that bin/skarab passes in environment variables. A variable that the user has
 * set takes precedence.
 */
export function tuneMalloc(env: NodeJS.ProcessEnv): void {
  const libc = loadLibc<{ mallopt(parameter: number, value: number): number }>({
    mallopt: { arguments: ['i32', 'i32'], return: 'i32' },
  });
  if (env['MALLOC_ARENA_MAX'] === undefined) libc?.functions.mallopt(M_ARENA_MAX, 1);
  if (env['MALLOC_TRIM_THRESHOLD_'] === undefined) libc?.functions.mallopt(M_TRIM_THRESHOLD, 65_536);
}
