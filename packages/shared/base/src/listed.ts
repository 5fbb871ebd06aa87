/** Joins items for a log line. For a long list, the result has only the first items and the number of omitted items. */
export function listed(items: readonly string[], separator = '; ', maxItems = 10): string {
  const first = items.slice(0, maxItems).join(separator);
  return items.length > maxItems ? `${first} and ${items.length - maxItems} more` : first;
}
