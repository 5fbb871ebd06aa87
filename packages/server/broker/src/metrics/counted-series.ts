import type { CollectedSeries, Labels } from '@skarab/telemetry';

/** Groups items by their labels, and returns the number of items in each group. Items without labels are left out. */
export function counted<Item>(
  items: Iterable<Item>,
  labelsOf: (item: Item) => Labels | undefined,
): Iterable<CollectedSeries> {
  const series = new Map<string, [Labels, number]>();
  for (const item of items) {
    const labels = labelsOf(item);
    if (labels === undefined) continue;
    const key = JSON.stringify(labels);
    const found = series.get(key);
    if (found === undefined) series.set(key, [labels, 1]);
    else found[1]++;
  }
  return series.values();
}
