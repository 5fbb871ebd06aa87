const MAX_LISTED = 10;

/** Joins items for a log line. For a long list, the result has only the first items and the number of omitted items. */
export function listed(items: readonly string[], separator = '; '): string {
  const first = items.slice(0, MAX_LISTED).join(separator);
  return items.length > MAX_LISTED ? `${first} and ${items.length - MAX_LISTED} more` : first;
}
