/** The documents that `npm run docs` derives from the published results. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { publishedFile } from '../systems/repository.ts';
import { renderChart } from './chart.ts';
import { fillResults } from './markdown.ts';
import { PARTITIONS_PLOT, renderPartitionsPlot } from './partitions-plot.ts';
import type { Published } from './published.ts';

const CHART = 'docs/benchmarks.svg';

export const readPublished = (): Published[] => JSON.parse(readFileSync(publishedFile, 'utf8')) as Published[];

/** Returns a function for each path in the repository, which turns the file's old text into the new one. */
export function benchmarkDocuments(): Record<string, (old: string) => string> {
  const published = readPublished();
  return {
    'README.md': (old) => fillResults(old, published, CHART),
    'docs/benchmarks.md': (old) => fillResults(old, published, basename(CHART)),
    [CHART]: () => renderChart(published),
    [`docs/${PARTITIONS_PLOT}`]: () => renderPartitionsPlot(published),
  };
}
