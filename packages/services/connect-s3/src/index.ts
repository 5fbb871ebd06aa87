import type { Plugin } from '@skarab/connector';

export const plugins: readonly Plugin[] = [];
